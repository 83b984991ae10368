namespace Netcd.Agent;

/// <summary>How the backup continues at a member. <see cref="Decide"/> is the table of decision 91.</summary>
internal closed record Resumption
{
    /// <summary>What a comparison has shown comes first, since that was only made because the other facts had led to it.</summary>
    /// <param name="end">Null if there is no timeline.</param>
    /// <param name="member">What is known so far. A caller that learns more asks again.</param>
    public static Resumption Decide(BackupEnd? end, MemberFacts member) => member switch
    {
        { Watched: (QueueOutcome.OtherHistory, var at) } => new NewTimeline($"it has other changes at revision {at}", IsProven: false),
        { Watched: (QueueOutcome.Differs, _) } => new NewChain("The backup has differed from etcd."),
        { Watched: (QueueOutcome.Skipped, _) } => new BySnapshot(),
        { Watched: not null } or { Snapshot: (Difference: null, HasAllLater: true) } => new SameChain(),
        _ when end is null => new BySnapshot(),
        { Snapshot: ({ } difference, _) } => new NewTimeline(difference, IsProven: member.Header.Term < end.Raft?.Term),
        { Snapshot: not null } => new NewChain(member.CompactedRevision > end.Revision
            ? $"etcd has compacted its revisions up to {member.CompactedRevision}."
            : "One of those revisions is missing in etcd, or too large for the backup."),
        _ when member.Header.Cluster != end.Cluster => new OtherCluster(),
        _ when member.Header.Revision < end.Revision =>
            new NewTimeline($"its revision has gone back from {end.Revision} to {member.Header.Revision}", IsProven: true),
        { RaftIndex: { } index } when RaftCount.Of(member.Header, index).IndexOverRevision < end.Raft?.IndexOverRevision =>
            new NewTimeline("its Raft log has begun again", IsProven: true),

        // A lower term proves nothing: a member that has caught up by a Raft snapshot reports its old one until the next entry.
        _ when member.Header.Term < end.Raft?.Term => new BySnapshot(MayBeRestored: true),
        _ => !member.NeedsSnapshot && end.FindWatchStart(member.CompactedRevision) is { } start ? new Watch(start) : new BySnapshot(),
    };

    /// <summary>The member cannot continue this timeline.</summary>
    public sealed record OtherCluster : Resumption;

    /// <summary>A watch repeats the last revisions, and its result decides.</summary>
    public sealed record Watch(long From) : Resumption;

    /// <summary>A snapshot decides.</summary>
    public sealed record BySnapshot(bool MayBeRestored = false) : Resumption;

    public sealed record SameChain : Resumption;

    /// <summary>The timeline continues after a gap, whose reason is a sentence.</summary>
    public sealed record NewChain(string Reason) : Resumption;

    /// <summary>etcd has another history, as a clause says. Unless that is proven, this one member may be damaged instead.</summary>
    public sealed record NewTimeline(string Evidence, bool IsProven) : Resumption;
}

/// <summary>What etcd is known to have reached in a timeline.</summary>
/// <param name="Cluster">The cluster ID.</param>
/// <param name="Revision">The last revision.</param>
/// <param name="Raft">Null if it is not known.</param>
/// <param name="Overlap">The first revision for a watch to repeat, and how few a compaction may leave. Null if none is at hand.</param>
internal sealed record BackupEnd(ulong Cluster, long Revision, RaftCount? Raft, (long From, long CountMin)? Overlap)
{
    /// <summary>Older etcds drop the deletions of the compacted revision itself. An empty store is the start of every history.</summary>
    /// <remarks>A few equal writes, such as heartbeats, may follow a difference that etcd has compacted.</remarks>
    public long? FindWatchStart(long compacted) => Overlap is var (from, countMin) && Math.Max(from, compacted + 1) is var start
        && Revision - start + 1 >= (compacted > 1 && start == compacted + 1 ? countMin : Math.Min(1, Revision - 1)) ? start : null;
}

/// <summary>What is known of a member, and of the watches that have failed since the last snapshot.</summary>
internal readonly record struct MemberFacts(
    EtcdHeader Header, ulong? RaftIndex, long CompactedRevision, bool NeedsSnapshot, (QueueOutcome Outcome, long Revision)? Watched,
    (string? Difference, bool HasAllLater)? Snapshot)
{
    public MemberFacts After(EtcdException failure) => this with
    {
        NeedsSnapshot = NeedsSnapshot || failure.NeedsSnapshot,
        CompactedRevision = Math.Max(CompactedRevision, failure.CompactedRevision),
    };
}
