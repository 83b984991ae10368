using Netcd.Http.Accepting;

namespace Netcd.Host.Ports;

/// <summary>The connection limit of each kind of port. Immutable.</summary>
public sealed record PortLimits(ConnectionLimit Peers, ConnectionLimit Metrics, ConnectionLimit Clients)
{
    /// <summary>The file descriptors that are kept for the log, snapshots and outgoing connections, as in etcd.</summary>
    public const int ReservedFiles = 150;

    /// <summary>The limits where file descriptors are no concern.</summary>
    public static PortLimits Default { get; } = new(
        new(512, EvictsIdle: true, "peers need only a few, so check what else connects there"),
        new(64, EvictsIdle: true, "the metrics port is for a few scrapers, so check what else connects there"),
        new(8192, EvictsIdle: false, "reuse connections, or spread clients over the other members"));

    /// <summary>Leaves half of the file descriptors to the program that hosts the member, if it has many.</summary>
    public static PortLimits BesideAnApplication(int maxOpenFiles) =>
        Default with { Clients = Default.Clients with { ConnectionsMax = Math.Max(Default.Clients.ConnectionsMax, maxOpenFiles / 2) } };

    /// <summary>Divides a process's file descriptors among the ports. A member that cannot open a data file has to stop.</summary>
    public static PortLimits ForOpenFiles(int maxOpenFiles)
    {
        var total = Math.Max(32, maxOpenFiles - ReservedFiles);
        var peers = Math.Min(Default.Peers.ConnectionsMax, total / 4);
        var metrics = Math.Min(Default.Metrics.ConnectionsMax, total / 16);
        return new(
            Default.Peers with { ConnectionsMax = peers },
            Default.Metrics with { ConnectionsMax = metrics },
            new(total - peers - metrics, EvictsIdle: false,
                $"raise the limit of open files, which is {maxOpenFiles} (ulimit -n, or LimitNOFILE= of a systemd unit)"));
    }

    /// <summary>Adapts the limits to a proxy: it has no peers, and each client may need a second connection to a member.</summary>
    public PortLimits ForProxy() =>
        this with { Clients = Clients with { ConnectionsMax = (Clients.ConnectionsMax + Peers.ConnectionsMax) / 2 } };
}
