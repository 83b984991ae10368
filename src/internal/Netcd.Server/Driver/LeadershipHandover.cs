using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;
using Netcd.Transport;

namespace Netcd.Server.Driver;

/// <summary>Transfers leadership before a stop, or at an operator's request, and waits for the new leader.</summary>
internal sealed class LeadershipHandover(
    RaftNode node, SuccessorChoice successors, IPeerTransport peers, ClusterMembership membership, DriverInbox inbox,
    LeaderObserver leaders, MemberLifetime life, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// Completes when all members know of the new leader, when this member has stopped by itself, or after <paramref name="timeout"/>.
    /// </summary>
    /// <param name="timeout">The total timeout.</param>
    /// <param name="candidateTimeout">
    /// The timeout for one candidate, after which the next is tried. A member that is also stopping may still be connected.
    /// </param>
    /// <param name="forwardingTime">How long to keep forwarding proposals that other members still send here.</param>
    public async Task RunAsync(TimeSpan timeout, TimeSpan candidateTimeout, TimeSpan forwardingTime)
    {
        if (leaders.Progress.Role != RaftRole.Leader)
        {
            MemberLog.NothingToHandOver(logger);
            return;
        }

        if (membership.Current.Members.Values.Count(other => !other.IsLearner) == 1)
        {
            MemberLog.NobodyToHandOverTo(logger);
            return;
        }

        using var timers = new CancellationTokenSource();
        var deadline = Task.Delay(timeout, time, timers.Token);
        var tried = new List<MemberId>();
        MemberId? slow = null;
        while (!deadline.IsCompleted
            && await RunOnDriverAsync(() => successors.HandOver(follower => !tried.Contains(follower.Id))) is { } successor)
        {
            tried.Add(successor);
            MemberLog.HandsOver(logger, membership.Id, successor);
            var start = time.GetTimestamp();
            var candidateDeadline = Task.WhenAny(deadline, Task.Delay(candidateTimeout, time, timers.Token));
            if (await WaitUntilLeaderAsync(successor, candidateDeadline, forwardingTime))
            {
                timers.Cancel(); // The timers are no longer needed.
                var tookMs = (long)time.GetElapsedTime(start).TotalMilliseconds;
                MemberLog.HandedOver(logger, membership.Id, successor, tookMs);
                await DelayAsync(forwardingTime, life.Completion);
                return;
            }

            slow = candidateDeadline.IsCompleted ? successor : null;
        }

        if (slow is { } last)
        {
            MemberLog.HandOverLate(logger, last);
        }

        timers.Cancel();
    }

    /// <summary>
    /// Transfers leadership to one voter. Returns false if it is not eligible, or is not the leader after <paramref name="timeout"/>.
    /// A follower asks its leader.
    /// </summary>
    public async Task<bool> RunAsync(MemberId successor, TimeSpan timeout, TimeSpan heartbeat)
    {
        using var timers = new CancellationTokenSource();
        var deadline = Task.Delay(timeout, time, timers.Token);
        var isLeader = await RunOnDriverAsync(TryTransfer) && await WaitUntilLeaderAsync(successor, deadline, heartbeat);
        timers.Cancel();
        return isLeader;

        bool TryTransfer()
        {
            if (node.Role == RaftRole.Leader && !node.CanTransferTo(successor))
            {
                return false;
            }

            node.TransferLeadership(successor);
            return true;
        }
    }

    /// <summary>
    /// Waits for the successor to become the leader. Returns false on timeout, or if it disconnects, as when the whole cluster stops.
    /// </summary>
    private async Task<bool> WaitUntilLeaderAsync(MemberId successor, Task deadline, TimeSpan heartbeat)
    {
        for (var change = leaders.NextChange; leaders.Progress.Leader != successor; change = leaders.NextChange)
        {
            await DelayAsync(heartbeat, Task.WhenAny(change, deadline, life.Completion));
            if (deadline.IsCompleted || life.Completion.IsCompleted || (successor != membership.Id && peers.ActiveSince(successor) is null))
            {
                return leaders.Progress.Leader == successor;
            }
        }

        return true;
    }

    /// <summary>Waits for a delay, or until a task completes if that is sooner.</summary>
    private async Task DelayAsync(TimeSpan delay, Task interrupt)
    {
        using var timer = new CancellationTokenSource();
        await Task.WhenAny(interrupt, Task.Delay(delay, time, timer.Token));
        timer.Cancel();
    }

    /// <summary>Returns the default if the member has stopped.</summary>
    private async Task<T?> RunOnDriverAsync<T>(Func<T> work)
    {
        T? result = default;
        inbox.Post(() => result = work());
        await life.DrainInboxAsync();
        return result;
    }
}
