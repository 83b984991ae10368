namespace Netcd.Raft.Tests.Cluster;

/// <summary>Configures the members of a cluster under test.</summary>
internal sealed record RaftClusterOptions
{
    public static readonly RaftClusterOptions Etcd34 = new();
    public static readonly RaftClusterOptions Etcd23 = new() { Dialect = Dialect.Etcd23 };
    public static readonly RaftClusterOptions PreVoting = new() { PreVotes = _ => true };

    public ulong Seed { get; init; } = 1;

    public int ElectionTicks { get; init; } = 10;

    public Dialect Dialect { get; init; } = Dialect.Etcd34;

    /// <summary>Selects the members that use pre-vote.</summary>
    public Func<MemberId, bool> PreVotes { get; init; } = _ => false;

    public int AppendBytesMax { get; init; } = 1024 * 1024;

    public int InflightMax { get; init; } = 512;

    /// <summary>
    /// Whether the log starts with one entry per initial member, as in etcd. Otherwise the initial members are preconfigured, so that
    /// indexes in tests start at 1.
    /// </summary>
    public bool HasBootstrapEntries { get; init; }

    public RaftConfig ConfigOf(MemberId member, int startCount) => new()
    {
        Id = member,
        ElectionTicks = ElectionTicks,
        Seed = Seed + (member.Value * 1_000_003) + (ulong)startCount,
        Dialect = Dialect,
        PreVote = PreVotes(member),
        AppendBytesMax = AppendBytesMax,
        InflightMax = InflightMax,
    };
}
