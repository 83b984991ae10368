using System.Net.Security;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Running;

/// <summary>Options for starting a cluster of processes.</summary>
internal sealed record ProcessClusterOptions
{
    /// <summary>One program per member, in the order of their names n1, n2, ...</summary>
    public required IReadOnlyList<ServerProgram> Programs { get; init; }

    /// <summary>Entries between two snapshots; null: the server's default.</summary>
    public int? SnapshotCount { get; init; }

    /// <summary>Whether members reach each other through links that a test can cut.</summary>
    public bool HasCuttableLinks { get; init; }

    /// <summary>A network namespace per member name; null: all share the loopback address.</summary>
    public NetworkNamespaces? Namespaces { get; init; }

    /// <summary>Maps a member name to its data directory. A null result means a temporary directory.</summary>
    public Func<string, string?>? DataDirectoryOf { get; init; }

    /// <summary>How long the cluster may take to become healthy. Generous, because other tests may load the machine.</summary>
    public TimeSpan StartDeadline { get; init; } = TimeSpan.FromMinutes(2);

    /// <summary>Whether peers use TLS. If so, <see cref="ExtraFlags"/> must name the certificates.</summary>
    public bool HasPeerTls { get; init; }

    /// <summary>Whether members also serve clients over TLS. If so, <see cref="ExtraFlags"/> must name the certificates.</summary>
    public bool HasClientTls { get; init; }

    /// <summary>The clients' options if all of them must use TLS. If so, <see cref="ExtraFlags"/> must name the certificates.</summary>
    public SslClientAuthenticationOptions? ClientTls { get; init; }

    /// <summary>Whether members are inspected over v2, which etcd 3.6 lacks. Otherwise their metrics are read.</summary>
    public bool UsesV2 { get; init; } = true;

    /// <summary>Additional flags for every member.</summary>
    public IReadOnlyList<string> ExtraFlags { get; init; } = [];

    /// <summary>The same program for every member.</summary>
    public static ProcessClusterOptions Of(ServerProgram program, int members) =>
        new() { Programs = [.. Enumerable.Repeat(program, members)] };
}
