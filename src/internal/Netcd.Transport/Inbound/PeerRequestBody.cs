using Netcd.Http;
using Netcd.Transport.Framing;

namespace Netcd.Transport.Inbound;

/// <summary>Creates frame readers for request bodies.</summary>
internal static class PeerRequestBody
{
    /// <summary>The read timeout, as on etcd's peer listener.</summary>
    private static readonly TimeSpan ReadTimeout = TimeSpan.FromSeconds(5);

    public static FrameReader Open(HttpExchange exchange, LocalMember local) =>
        new(new RequestBodyStream(exchange), local.Time, local.Options.Extend(ReadTimeout), CancellationToken.None);
}
