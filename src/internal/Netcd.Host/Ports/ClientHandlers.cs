using Netcd.Http;
using Netcd.Server.Lifecycle;

namespace Netcd.Host.Ports;

/// <summary>The HTTP handlers of the ports that clients use.</summary>
/// <param name="Clients">Handles the client ports.</param>
/// <param name="Console">Handles the console's own ports.</param>
public sealed record ClientHandlers(IHttpHandler Clients, IHttpHandler Console)
{
    /// <summary>Serves one API without a console.</summary>
    public ClientHandlers(IHttpHandler api)
        : this(api, api)
    {
    }

    /// <summary>Disconnects the clients of the client ports. Null without a member, as in the proxy.</summary>
    internal ClientLockout? Lockout { get; init; }
}
