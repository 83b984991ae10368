using Netcd.Raft;
using Netcd.Server.Options;

namespace Netcd.Simulation;

/// <summary>The random parameters of a cluster, drawn before the run starts.</summary>
internal sealed record ClusterParameters
{
    private static readonly int[] MemberCounts = [1, 2, 3, 3, 3, 3, 3, 3, 4, 5, 5, 5];
    private static readonly TimeSpan FaultsMin = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan FaultsMax = TimeSpan.FromSeconds(25);
    private static readonly TimeSpan CompactionPeriodMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan CompactionPeriodMax = TimeSpan.FromSeconds(8);

    public required int MemberCount { get; init; }

    public required Dialect Dialect { get; init; }

    public required bool PreVote { get; init; }

    public required ulong SnapshotCount { get; init; }

    public required ulong EntriesKept { get; init; }

    public required long LogBytesMax { get; init; }

    public required long SegmentBytes { get; init; }

    public required int ClientCount { get; init; }

    public required int KeyCount { get; init; }

    /// <summary>The number of v2 keys that have a TTL and live only while clients refresh them.</summary>
    public required int TtlKeyCount { get; init; }

    public required int WatcherCount { get; init; }

    /// <summary>Whether the members also serve the v3 API. Every second client then uses it.</summary>
    public bool ServesV3 { get; private init; }

    /// <summary>Whether further v3 clients enable authentication, change permissions and act as users.</summary>
    public bool HasV3Users { get; private init; }

    /// <summary>The auto-compaction rule for v3 revisions.</summary>
    public CompactionRule CompactionRule { get; private init; } = CompactionRule.KeepAll;

    /// <summary>The number of the host whose member avoids the leadership. There may be no such host.</summary>
    public int AvoidingHost { get; private init; }

    /// <summary>How much a follower may lack, and still get from the WAL. Null for the default, by which these stores get none.</summary>
    public long? CatchUpBytesMax { get; private init; }

    /// <summary>When the faults end.</summary>
    public required TimeSpan FaultsUntil { get; init; }

    public static ClusterParameters Draw(SimulationRandom random)
    {
        var parameters = DrawAll(random);
        return parameters with
        {
            ServesV3 = parameters.Dialect == Dialect.Etcd34 && random.Percent(60),
            CompactionRule = random.Percent(30)
                ? new CompactionRule(random.Between(CompactionPeriodMin, CompactionPeriodMax), Revisions: 0)
                : CompactionRule.KeepAll,
            HasV3Users = random.Percent(40),
            AvoidingHost = random.Below(16),
            CatchUpBytesMax = random.Percent(50) ? 4_000 << random.Below(7) : null,
        };
    }

    /// <summary>Returns these parameters for a cluster that serves v3.</summary>
    public ClusterParameters WithV3() => this with { Dialect = Dialect.Etcd34, ServesV3 = true };

    private static ClusterParameters DrawAll(SimulationRandom random) => new()
    {
        MemberCount = random.Pick(MemberCounts),
        Dialect = random.Percent(85) ? Dialect.Etcd34 : Dialect.Etcd23,
        PreVote = random.Percent(50),
        SnapshotCount = (ulong)(10 + random.Below(100)),
        EntriesKept = (ulong)(5 + random.Below(40)),
        LogBytesMax = 2_000 + (random.Below(40) * 1_000),
        SegmentBytes = 8_192 + (random.Below(8) * 8_192),
        ClientCount = 2 + random.Below(4),
        KeyCount = 3 + random.Below(5),
        TtlKeyCount = 4 + random.Below(5),
        WatcherCount = 2 + random.Below(2),
        FaultsUntil = random.Between(FaultsMin, FaultsMax),
    };
}
