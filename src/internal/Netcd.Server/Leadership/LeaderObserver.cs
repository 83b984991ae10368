using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Logging;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Leadership;

/// <summary>Publishes Raft's progress and reports leader changes. Driver thread only, except where noted.</summary>
internal sealed class LeaderObserver(
    MemberId self, RaftProgress progress, LeaderTenureTracker clock, IMemberThreads threads, ILogger logger)
{
    private MemberId _leader;
    private TaskCompletionSource<MemberId> _nextChange = new(threads.CompletionOptions);

    /// <summary>Completes at the next leader change, with the new leader or <see cref="MemberId.None"/>. Any thread.</summary>
    public Task<MemberId> NextChange => Volatile.Read(ref _nextChange).Task;

    /// <summary>Raft's current progress. Any thread.</summary>
    public RaftProgress Progress => progress;

    public void Publish(RaftNode node)
    {
        if (node.Role == RaftRole.Candidate && progress.Role != RaftRole.Candidate)
        {
            MemberLog.BecameCandidate(logger, self, node.Term);
        }
        else if (node.Role == RaftRole.Leader && progress.Role != RaftRole.Leader)
        {
            MemberLog.BecameLeader(logger, self, node.Term);
        }

        progress.Publish(node);
        if (node.Leader == _leader)
        {
            return;
        }

        if (node.Leader == MemberId.None)
        {
            MemberLog.LeaderLost(logger, self, _leader, node.Term);
        }
        else if (_leader == MemberId.None)
        {
            MemberLog.Elected(logger, self, node.Leader, node.Term);
        }
        else
        {
            MemberLog.LeaderChanged(logger, self, _leader, node.Leader, node.Term);
        }

        _leader = node.Leader;
        if (_leader != MemberId.None)
        {
            progress.CountLeaderChange();
        }

        clock.Observe(_leader);
        Interlocked.Exchange(ref _nextChange, new TaskCompletionSource<MemberId>(threads.CompletionOptions)).SetResult(_leader);
    }
}
