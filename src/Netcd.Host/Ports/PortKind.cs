namespace Netcd.Host.Ports;

/// <summary>The kind of traffic that a port serves.</summary>
public enum PortKind
{
    Peer,
    Client,
    Metrics,
    Console,
}
