using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Leadership;
using Netcd.Server.Logging;
using Netcd.Server.Proposals;

namespace Netcd.Server.Driver;

/// <summary>
/// Transfers leadership to another member. Before a leader stops, it picks the longest-connected voter that supports a transfer.
/// </summary>
internal sealed class LeadershipHandover(
    ClusterMembership membership, DriverInbox inbox, LeaderObserver leaders, MemberLifetime life, TimeProvider time, ILogger logger)
{
    /// <summary>
    /// Completes when all members know of the new leader, when this member has stopped by itself, or after <paramref name="timeout"/>.
    /// </summary>
    /// <param name="handOver">Starts the transfer in Raft, on the driver thread. Returns the first eligible candidate, or null.</param>
    /// <param name="activeSince">Returns when a member connected, or null if it is not connected.</param>
    /// <param name="timeout">The total timeout.</param>
    /// <param name="candidateTimeout">
    /// The timeout for one candidate, after which the next is tried. A member that is also stopping may still be connected.
    /// </param>
    /// <param name="forwardingTime">How long to keep forwarding proposals that other members still send here.</param>
    public async Task RunAsync(
        Func<IEnumerable<MemberId>, MemberId?> handOver,
        Func<MemberId, DateTimeOffset?> activeSince,
        TimeSpan timeout,
        TimeSpan candidateTimeout,
        TimeSpan forwardingTime)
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
            && Candidates(activeSince).Except(tried).ToArray() is [_, ..] candidates
            && await ChooseOnDriverAsync(() => handOver(candidates)) is { } successor)
        {
            tried.Add(successor);
            MemberLog.HandsOver(logger, membership.Id, successor);
            var start = time.GetTimestamp();
            var candidateDeadline = Task.WhenAny(deadline, Task.Delay(candidateTimeout, time, timers.Token));
            if (await WaitUntilLeaderAsync(successor, activeSince, candidateDeadline, forwardingTime))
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
    /// </summary>
    public async Task<bool> RunAsync(
        MemberId successor,
        Func<IEnumerable<MemberId>, MemberId?> handOver,
        Func<MemberId, DateTimeOffset?> activeSince,
        TimeSpan timeout,
        TimeSpan heartbeat)
    {
        using var timers = new CancellationTokenSource();
        var deadline = Task.Delay(timeout, time, timers.Token);
        var isLeader = await ChooseOnDriverAsync(() => handOver([successor])) is not null
            && await WaitUntilLeaderAsync(successor, activeSince, deadline, heartbeat);
        await timers.CancelAsync();
        return isLeader;
    }

    /// <summary>
    /// Waits for the successor to become the leader. Returns false on timeout, or if it disconnects, as when the whole cluster stops.
    /// </summary>
    private async Task<bool> WaitUntilLeaderAsync(
        MemberId successor, Func<MemberId, DateTimeOffset?> activeSince, Task deadline, TimeSpan heartbeat)
    {
        for (var change = leaders.NextChange; leaders.Progress.Leader != successor; change = leaders.NextChange)
        {
            await DelayAsync(heartbeat, Task.WhenAny(change, deadline, life.Completion));
            if (deadline.IsCompleted || life.Completion.IsCompleted || activeSince(successor) is null)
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

    private MemberId[] Candidates(Func<MemberId, DateTimeOffset?> activeSince) =>
    [
        .. membership.Current.Members.Values
            .Where(other => other.Id != membership.Id && !other.IsLearner)
            .Select(other => (other.Id, Since: activeSince(other.Id)))
            .Where(other => other.Since is not null)
            .OrderBy(other => other.Since)
            .Select(other => other.Id),
    ];

    private async Task<MemberId?> ChooseOnDriverAsync(Func<MemberId?> choice)
    {
        MemberId? chosen = null;
        inbox.Post(() => chosen = choice());
        await life.DrainInboxAsync();
        return chosen;
    }
}
