using System.Buffers;
using System.Text;
using Netcd.GoText;
using Netcd.Http;
using Netcd.Transport.Duplicates;

namespace Netcd.Transport.Inbound;

/// <summary>Serves <c>/raft/probing</c>: liveness and the current time. Open to any caller, as in etcd.</summary>
internal sealed class ProbingEndpoint(TimeProvider time, string identity)
{
    public void Handle(HttpExchange exchange)
    {
        if (!exchange.Header(ProcessIdentity.HeaderUtf8).IsEmpty)
        {
            exchange.AddHeader(ProcessIdentity.HeaderUtf8, Encoding.ASCII.GetBytes(identity));
        }

        exchange.AddSniffedTextType();
        var nowNs = (time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
        var now = GoTime.Format(nowNs, TimeZoneInfo.Utc);
        exchange.Body.Write(Encoding.ASCII.GetBytes($$"""{"OK":true,"Now":"{{now}}"}"""));
        exchange.Write("\n"u8);
    }
}
