using System.Net.Security;
using Netcd.TestKit.Disks;
using Netcd.TestKit.Processes;

namespace Netcd.TestKit.Clusters;

/// <summary>Options for starting a cluster of processes.</summary>
public sealed record ProcessClusterOptions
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

    /// <summary>The path of a netcdctl. Its <c>cert</c> commands then set up mutual TLS, and members start from their files.</summary>
    public string? CertificatesBy { get; init; }

    /// <summary>Whether v3 authentication is on, with <see cref="V3Gateway.EnableAuthAsync"/>.</summary>
    public bool HasUsers { get; init; }

    /// <summary>The prefixes that the user <c>app</c> then owns; null: <c>app/</c>.</summary>
    public IReadOnlyList<string>? AppPrefixes { get; init; }

    /// <summary>Where netcds keep an encrypted backup: a bucket, or a path in <see cref="ProcessCluster.Folder"/>. Null: nowhere.</summary>
    public string? BackupUrl { get; init; }

    /// <summary>The one-way delay between members.</summary>
    public TimeSpan Latency { get; init; }

    /// <summary>The calls that <see cref="ProcessMember.DiskFaults"/> can delay or fail. No others are slowed.</summary>
    public DiskCalls FaultyCalls { get; init; }

    /// <summary>How much later each sync begins, from the start on.</summary>
    public TimeSpan SyncDelay { get; init; }

    /// <summary>Makes the <see cref="ProcessMember.Disk"/> of a member that is to run a program, if it gets one.</summary>
    public Func<ServerProgram, MountedDisk?>? MountDisk { get; init; }

    /// <summary>Changes the options of each new member, such as its heap, timeouts or flags.</summary>
    public Func<ServerOptions, ServerOptions> Configure { get; init; } = static options => options;

    /// <summary>The same program for every member.</summary>
    public static ProcessClusterOptions Of(ServerProgram program, int members) =>
        new() { Programs = [.. Enumerable.Repeat(program, members)] };
}
