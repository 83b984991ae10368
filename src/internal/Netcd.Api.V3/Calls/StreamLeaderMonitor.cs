using Grpc.Core;
using Netcd.Raft;
using Netcd.Server;

namespace Netcd.Api.V3.Calls;

/// <summary>
/// Closes streams that require a leader once the member has had none for a while, so that their clients try another member.
/// Thread-safe.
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

    /// <summary>Runs a stream until it completes or the leader is lost.</summary>
    /// <param name="origin">Specifies whether the client requires a leader.</param>
    /// <param name="runAsync">Serves the stream.</param>
    /// <param name="cancellationToken">Canceled when the client disconnects.</param>
    /// <exception cref="RpcException">The member has had no leader for three election timeouts.</exception>
    public async Task RunAsync(CallMetadata origin, Func<CancellationToken, Task> runAsync, CancellationToken cancellationToken)
    {
        if (!origin.RequiresLeader)
        {
            await runAsync(cancellationToken);
            return;
        }

        using var cancellation = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var running = runAsync(cancellation.Token);
        var leaderLoss = WaitForLeaderLossAsync(cancellation.Token);
        await Task.WhenAny(running, leaderLoss);
        var isLost = leaderLoss.IsCompletedSuccessfully;
        await cancellation.CancelAsync();
        await leaderLoss.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (isLost)
        {
            await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            throw RpcErrors.NoLeader();
        }

        await running;
    }

    private async Task WaitForLeaderLossAsync(CancellationToken cancellationToken)
    {
        for (var timeouts = 0; timeouts < ElectionTimeoutsMax; timeouts = member.Progress.Leader == MemberId.None ? timeouts + 1 : 0)
        {
            await Task.Delay(member.ElectionTimeout, member.Clock, cancellationToken);
        }
    }
}
