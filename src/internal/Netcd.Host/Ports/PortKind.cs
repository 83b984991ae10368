namespace Netcd.Host.Ports;

/// <summary>The kind of traffic that a port serves.</summary>
public enum PortKind
{
    Peer,
    Client,
    Metrics,
    Console,

    /// <summary>Clients, without gRPC. If there is such a port, the <see cref="Client"/> ports serve only gRPC.</summary>
    ClientHttp,
}
