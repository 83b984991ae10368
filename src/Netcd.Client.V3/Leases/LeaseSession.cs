using System.Diagnostics;
using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Diagnostics;

namespace Netcd.Client.V3.Leases;

/// <summary>Renews a lease, and cancels <see cref="Lost"/> from a timer that does not depend on the renewals.</summary>
internal sealed class LeaseSession : ILeaseSession
{
    /// <summary>The rest of the TTL covers clock drift and a late timer.</summary>
    private const double TrustedFraction = 0.9;

    private static readonly TimeSpan RevokeWaitMax = TimeSpan.FromSeconds(10);

    /// <summary>Timers stop while the machine sleeps, so none may run for long.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly V3LeasesClient _leases;
    private readonly FailoverInvoker _invoker;
    private readonly CancellationTokenSource _lost = new();
    private readonly ITimer _timer;
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _running;
    private readonly Lazy<Task> _closing;
    private volatile LeaseRenewal _last;
    private int _isEnded;
    private bool _isLeaseGone;

    public LeaseSession(V3LeasesClient leases, FailoverInvoker invoker, LeaseRenewal grant)
    {
        (_leases, _invoker, _last) = (leases, invoker, grant);
        Id = grant.Response.ID;
        Lost = _lost.Token;
        _closing = new Lazy<Task>(CloseAsync);
        _timer = invoker.Options.Time.CreateTimer(_ => CheckDeadline(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        CheckDeadline();
        _running = RunAsync();
    }

    public long Id { get; }

    public CancellationToken Lost { get; }

    public bool IsAlive
    {
        get
        {
            if (TrustedTime <= TimeSpan.Zero)
            {
                Lose("no member renewed it in time");
            }

            return !Lost.IsCancellationRequested;
        }
    }

    private TimeSpan TrustedTime
    {
        get
        {
            var last = _last;
            return (last.Ttl * TrustedFraction) - last.SentAt.Elapsed(_invoker.Options.Time);
        }
    }

    /// <summary>Ends the session, and reports why unless it has ended before.</summary>
    public void Lose(string reason)
    {
        if (End() && !_invoker.Disposed.IsCancellationRequested)
        {
            V3ClientLog.SessionLost(_invoker.Logger, Id, reason);
            V3Instruments.SessionsLost.Add(1);
        }
    }

    /// <summary>Stops the renewals and revokes the lease. If no member serves in time, that goes on in the background.</summary>
    public ValueTask DisposeAsync() => new(_closing.Value);

    private bool End()
    {
        var isFirst = Interlocked.Exchange(ref _isEnded, 1) == 0;
        _ = _lost.CancelAsync(); // Not awaited: a callback may throw, or wait for DisposeAsync.
        _timer.Dispose();
        return isFirst;
    }

    private void CheckDeadline()
    {
        if (IsAlive)
        {
            var ticks = Math.Clamp(TrustedTime.Ticks, TimeSpan.TicksPerMillisecond, CheckInterval.Ticks);
            _timer.Change(TimeSpan.FromTicks(ticks), Timeout.InfiniteTimeSpan);
        }
    }

    /// <remarks>
    /// A restart or an election gives a lease its whole TTL again, so a lost one is revoked too. Its holder first gets the rest of the
    /// TTL to stop its work.
    /// </remarks>
    private async Task RunAsync()
    {
        Activity.Current = null; // Renewals are no part of the caller's trace.
        var time = _invoker.Options.Time;
        await RenewAsync().ConfigureAwait(false);
        if (_last.Remaining(time) is { Ticks: > 0 } remaining)
        {
            await _released.Task.WaitAsync(remaining, time, _invoker.Disposed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        if (!_isLeaseGone)
        {
            await _leases.TryRevokeAsync(Id).ConfigureAwait(false);
        }
    }

    private async Task RenewAsync()
    {
        // A token that is linked to Lost would follow it only later, and a lost lease could be renewed meanwhile.
        using var disposal = _invoker.Disposed.UnsafeRegister(_ => End(), state: null);
        var reason = "it has expired or was revoked";
        try
        {
            await foreach (var renewal in _leases.RenewUntilLostAsync(Id, _last, Lost).ConfigureAwait(false))
            {
                _last = renewal;
            }

            _isLeaseGone = TrustedTime > TimeSpan.Zero; // Otherwise the renewals have only run out of time.
        }
        catch (Exception failure) when (failure is NetcdV3Exception or OperationCanceledException or ObjectDisposedException)
        {
            reason = failure.Message;
        }
        finally
        {
            Lose(reason);
        }
    }

    private async Task CloseAsync()
    {
        End();
        _released.SetResult();
        if (TrustedTime is { Ticks: > 0 } remaining)
        {
            await _running.WaitAsync(remaining < RevokeWaitMax ? remaining : RevokeWaitMax, _invoker.Options.Time)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!_running.IsCompleted)
            {
                V3ClientLog.RevokeFailed(_invoker.Logger, Id, "no member serves. The client keeps trying until it is disposed");
            }
        }
    }
}
