namespace Netcd.Host.Ports;

/// <summary>Whom a port serves.</summary>
public enum PortKind
{
    Peer,
    Client,
    Metrics,
    Console,
}
