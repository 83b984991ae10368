using System.Diagnostics.CodeAnalysis;
using Grpc.Core;
using Netcd.Raft;
using Netcd.Server;
using Netcd.Server.Proposals;

namespace Netcd.Api.V3.Calls;

/// <summary>
/// Closes streams that require a leader once the member has had none for a while, and watches once its disk hangs, so that their
/// clients try another member. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The timer ends with the last stream, and the token source has none.")]
internal sealed class StreamLeaderMonitor(Member member)
{
    private const int ElectionTimeoutsMax = 3; // As in etcd.

    private readonly Lock _gate = new();
    private CancellationTokenSource _leaderLost = new();
    private ITimer? _timer; // One for all streams, while any requires a leader.
    private int _streams;
    private int _timeoutsWithoutLeader;

    /// <summary>Gives an election time to end, and returns whether there is a leader.</summary>
    /// <remarks>
    /// A stopping etcd disconnects its clients and then transfers the leadership, so they open their streams here during that election. A
    /// refusal makes Kubernetes list again.
    /// </remarks>
    public async Task<bool> WaitForElectionAsync(CancellationToken cancellationToken)
    {
        using var timer = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var hasLeader = await member.WaitForLeaderAsync(Task.Delay(member.ElectionTimeout / 2, member.Clock, timer.Token));
        timer.Cancel();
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
        var leaderLost = origin.RequiresLeader ? AddStream() : CancellationToken.None;
        try
        {
            var running = runAsync(cancellation.Token);
            await running.WaitAsync(leaderLost).WaitAsync(fallingBehind).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!running.IsCompleted)
            {
                await cancellation.CancelAsync();
                await running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                throw origin.RequiresLeader ? RpcErrors.NoLeader() : RpcErrors.Of(ProposalResult.DiskStalled);
            }

            await running;
        }
        finally
        {
            if (origin.RequiresLeader)
            {
                RemoveStream();
            }
        }
    }

    private CancellationToken AddStream()
    {
        lock (_gate)
        {
            _streams++;
            _timer ??= member.Clock.CreateTimer(_ => CheckLeader(), state: null, member.ElectionTimeout, member.ElectionTimeout);
            return _leaderLost.Token;
        }
    }

    private void RemoveStream()
    {
        lock (_gate)
        {
            if (--_streams == 0)
            {
                _timer?.Dispose();
                _timer = null;
                _timeoutsWithoutLeader = 0;
            }
        }
    }

    private void CheckLeader()
    {
        CancellationTokenSource lost;
        lock (_gate)
        {
            _timeoutsWithoutLeader = member.Progress.Leader == MemberId.None ? _timeoutsWithoutLeader + 1 : 0;
            if (_timeoutsWithoutLeader < ElectionTimeoutsMax)
            {
                return;
            }

            _timeoutsWithoutLeader = 0;
            (lost, _leaderLost) = (_leaderLost, new CancellationTokenSource());
        }

        lost.Cancel();
    }
}
