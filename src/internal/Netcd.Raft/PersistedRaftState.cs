using Netcd.Raft.Log;
using Netcd.Raft.Membership;

namespace Netcd.Raft;

/// <summary>The persisted state that a member starts from: the snapshot position, the hard state and the log.</summary>
public sealed record PersistedRaftState
{
    /// <summary>The last entry that the snapshot covers, or zero if there is no snapshot.</summary>
    public EntryId Snapshot { get; init; }

    /// <summary>
    /// The configuration at the snapshot. Empty if there is no snapshot, since the log then has all configuration changes.
    /// </summary>
    public Configuration Configuration { get; init; } = Configuration.Empty;

    public HardState HardState { get; init; }

    /// <summary>The contiguous entries after the snapshot.</summary>
    public IReadOnlyList<Entry> Entries { get; init; } = [];

    /// <summary>What <see cref="RaftNode.ListRuns"/> has returned. It is ignored unless it ends at the snapshot.</summary>
    public IReadOnlyList<LogRun> Runs { get; init; } = [];

    /// <summary>Whether the state machine at <see cref="Snapshot"/> is lost. See <see cref="RaftNode.AwaitState"/>.</summary>
    public bool LacksState { get; init; }

    /// <summary>All other voters, if this member has lost an earlier log; otherwise empty. See <see cref="RaftNode.Abstains"/>.</summary>
    public IReadOnlyList<MemberId> PolledVoters { get; init; } = [];
}
