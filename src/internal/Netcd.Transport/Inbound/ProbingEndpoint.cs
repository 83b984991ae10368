using System.Buffers;
using System.Text;
using Netcd.GoText;
using Netcd.Http;

namespace Netcd.Transport.Inbound;

/// <summary>Serves <c>/raft/probing</c>: liveness and the current time. Open to any caller, as in etcd.</summary>
internal sealed class ProbingEndpoint(TimeProvider time)
{
    public void Handle(HttpExchange exchange)
    {
        exchange.AddSniffedTextType();
        var nowNs = (time.GetUtcNow() - DateTimeOffset.UnixEpoch).Ticks * TimeSpan.NanosecondsPerTick;
        var now = GoTime.Format(nowNs, TimeZoneInfo.Utc);
        exchange.Body.Write(Encoding.ASCII.GetBytes($$"""{"OK":true,"Now":"{{now}}"}"""));
        exchange.Write("\n"u8);
    }
}
