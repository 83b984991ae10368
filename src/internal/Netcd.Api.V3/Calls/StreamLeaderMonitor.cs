using Grpc.Core;
using Netcd.Raft;
using Netcd.Server;
using Netcd.Server.Proposals;

namespace Netcd.Api.V3.Calls;

/// <summary>
/// Closes streams that require a leader once the member has had none for a while, and watches once its disk hangs, so that their
/// clients try another member. Thread-safe.
/// </summary>
internal sealed class StreamLeaderMonitor(Member member)
{
    private const int ElectionTimeoutsMax = 3; // As in etcd.

    /// <summary>Gives an election time to end, and returns whether there is a leader.</summary>
    /// <remarks>
    /// A stopping etcd disconnects its clients and then transfers the leadership, so they open their streams here during that election. A
    /// refusal makes Kubernetes list again.
    /// </remarks>
    public async Task<bool> WaitForElectionAsync(CancellationToken cancellationToken)
    {
        var hasLeader = await member.WaitForLeaderAsync(Task.Delay(member.ElectionTimeout / 2, member.Clock, cancellationToken));
        cancellationToken.ThrowIfCancellationRequested();
        return hasLeader;
    }

    /// <summary>Runs a stream until it completes or the member loses touch with the cluster.</summary>
    /// <param name="origin">Specifies whether the client requires a leader.</param>
    /// <param name="runAsync">Serves the stream.</param>
    /// <param name="fallingBehind">Canceled when the stream would miss changes.</param>
    /// <param name="cancellationToken">Canceled when the client disconnects.</param>
    /// <exception cref="RpcException">The member has had no leader for three election timeouts, or falls behind.</exception>
    public async Task RunAsync(
        CallMetadata origin, Func<CancellationToken, Task> runAsync, CancellationToken fallingBehind, CancellationToken cancellationToken)
    {
        if (!origin.RequiresLeader && !fallingBehind.CanBeCanceled)
        {
            await runAsync(cancellationToken);
            return;
        }

        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = runAsync(cancellation.Token);
        var leaderLoss = WaitForLeaderLossAsync(origin, cancellation.Token);
        await Task.WhenAny(running, leaderLoss.WaitAsync(fallingBehind));
        var isLost = leaderLoss.IsCompletedSuccessfully || (fallingBehind.IsCancellationRequested && !running.IsCompleted);
        await cancellation.CancelAsync();
        await leaderLoss.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (isLost)
        {
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw origin.RequiresLeader ? RpcErrors.NoLeader() : RpcErrors.Of(ProposalResult.DiskStalled);
        }

        await running;
    }

    private async Task WaitForLeaderLossAsync(CallMetadata origin, CancellationToken cancellationToken)
    {
        if (!origin.RequiresLeader)
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, cancellationToken);
        }

        for (var timeouts = 0; timeouts < ElectionTimeoutsMax; timeouts = member.Progress.Leader == MemberId.None ? timeouts + 1 : 0)
        {
            await Task.Delay(member.ElectionTimeout, member.Clock, cancellationToken);
        }
    }
}
