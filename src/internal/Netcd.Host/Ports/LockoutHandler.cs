using Netcd.Http;
using Netcd.Server.Lifecycle;

namespace Netcd.Host.Ports;

/// <summary>Resets the connection of a client's request during a lockout. Probes and an operator's requests pass.</summary>
/// <remarks>Patroni stays with a member that responds, whatever the status.</remarks>
internal sealed class LockoutHandler(IHttpHandler api, ClientLockout lockout) : IHttpHandler
{
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        if (!lockout.IsActive || !IsOfClient(exchange.Path))
        {
            return api.HandleAsync(exchange);
        }

        exchange.Abort();
        exchange.Disconnect();
        return ValueTask.CompletedTask;
    }

    private static bool IsOfClient(ReadOnlySpan<byte> path) => path.StartsWith("/v2/keys"u8)
        || (path.StartsWith("/v3"u8) && path.IndexOf("/cluster/"u8) < 0 && path.IndexOf("/maintenance/"u8) < 0);
}
