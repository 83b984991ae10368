using Netcd.Http;

namespace Netcd.Api.Netcd010;

/// <summary>The hash request of a joining netcd 0.1.0.</summary>
/// <remarks>It takes a member that responds for an etcd, and refuses to join if that has v3 keys.</remarks>
internal static class JoinProbe
{
    public static bool Matches(HttpExchange exchange, ReadOnlySpan<byte> body) =>
        exchange.ContentType.SequenceEqual("text/plain; charset=utf-8"u8) && body.SequenceEqual("""{"revision":0}"""u8);
}
