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
    private TaskCompletionSource<MemberId> _nextChange = threads.CreateWaiter<MemberId>();

    /// <summary>Completes at the next leader change, with the new leader or <see cref="MemberId.None"/>. Any thread.</summary>
    public Task<MemberId> NextChange => Volatile.Read(ref _nextChange).Task;

    /// <summary>Raft's current progress. Any thread.</summary>
    public RaftProgress Progress => progress;

    /// <summary>Waits until a leader is known or <paramref name="end"/> completes. Returns whether one is known. Any thread.</summary>
    public async Task<bool> WaitForLeaderAsync(Task end)
    {
        for (var change = NextChange; progress.Leader == MemberId.None && !end.IsCompleted; change = NextChange)
        {
            await Task.WhenAny(change, end);
        }

        return progress.Leader != MemberId.None;
    }

    public void Publish(RaftNode node)
    {
        if (node.Role == RaftRole.Candidate && progress.Role != RaftRole.Candidate)
        {
            var reason = Describe(node.CampaignReason);
            MemberLog.BecameCandidate(logger, self, node.Term, reason);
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
        Interlocked.Exchange(ref _nextChange, threads.CreateWaiter<MemberId>()).SetResult(_leader);
    }

    private static string Describe(CampaignReason reason) => reason switch
    {
        CampaignReason.Transfer => "the leader transferred the leadership to it",
        CampaignReason.LeaderSuspected => "the leader's process seems to have exited",
        CampaignReason.LeaderRemoved => "the leader was removed from the cluster",
        _ => "it heard from no leader for an election timeout",
    };
}
