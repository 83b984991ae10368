using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Roles;

namespace Netcd.Server.Leadership;

/// <summary>The Raft status, published by the driver thread for all other threads to read.</summary>
public sealed class RaftProgress
{
    private ulong _term;
    private ulong _commitIndex;
    private ulong _appliedIndex;
    private ulong _lastTerm;
    private ulong _lastIndex;
    private ulong _leader;
    private int _role;
    private long _leaderChanges;
    private volatile bool _leadsAlone;

    public ulong Term => Volatile.Read(ref _term);

    public ulong CommitIndex => Volatile.Read(ref _commitIndex);

    public ulong AppliedIndex => Volatile.Read(ref _appliedIndex);

    /// <summary>The leader of the current term, or <see cref="MemberId.None"/> if none is known.</summary>
    public MemberId Leader => new(Volatile.Read(ref _leader));

    public RaftRole Role => (RaftRole)Volatile.Read(ref _role);

    /// <summary>The number of elected leaders that this member has seen. A re-elected leader counts again.</summary>
    public long LeaderChanges => Interlocked.Read(ref _leaderChanges);

    /// <summary>
    /// Whether this is the only member, and has applied all that was acknowledged before it led or while there were others.
    /// </summary>
    internal bool LeadsAlone => _leadsAlone;

    /// <summary>The end of the log. While that changes, the index may be newer than the term.</summary>
    internal EntryId Last => new(Volatile.Read(ref _lastTerm), Volatile.Read(ref _lastIndex));

    internal void CountLeaderChange() => Interlocked.Increment(ref _leaderChanges);

    internal void Publish(RaftNode node)
    {
        Volatile.Write(ref _term, node.Term);
        Volatile.Write(ref _commitIndex, node.CommitIndex);
        Volatile.Write(ref _appliedIndex, node.AppliedIndex);
        Volatile.Write(ref _lastIndex, node.Last.Index);
        Volatile.Write(ref _lastTerm, node.Last.Term);
        Volatile.Write(ref _role, (int)node.Role);
        Volatile.Write(ref _leader, node.Leader.Value);
        _leadsAlone = node is { Role: RaftRole.Leader, Configuration: { Voters.Count: 1, Learners.Count: 0 } }
            && node.LastApplied.Term == node.Term && (_leadsAlone || node.AppliedIndex == node.CommitIndex);
    }
}
