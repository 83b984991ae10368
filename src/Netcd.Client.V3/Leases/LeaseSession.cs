using System.Diagnostics;
using Netcd.Client.V3.Connections;
using Netcd.Client.V3.Diagnostics;

namespace Netcd.Client.V3.Leases;

/// <summary>Renews a lease, and cancels <see cref="Lost"/> from a timer that does not depend on the renewals.</summary>
internal sealed class LeaseSession : ILeaseSession
{
    /// <summary>The rest of the TTL covers clock drift and a late timer.</summary>
    private const double TrustedFraction = 0.9;

    private static readonly TimeSpan RevokeTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Timers stop while the machine sleeps, so none may run for long.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    private readonly V3LeasesClient _leases;
    private readonly FailoverInvoker _invoker;
    private readonly CancellationTokenSource _lost = new();
    private readonly ITimer _timer;
    private readonly Task _renewing;
    private readonly Lazy<Task> _closing;
    private volatile LeaseRenewal _last;
    private int _isEnded;

    public LeaseSession(V3LeasesClient leases, FailoverInvoker invoker, LeaseRenewal grant)
    {
        (_leases, _invoker, _last) = (leases, invoker, grant);
        Id = grant.Response.ID;
        Lost = _lost.Token;
        _closing = new Lazy<Task>(CloseAsync);
        _timer = invoker.Options.Time.CreateTimer(_ => CheckDeadline(), state: null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        CheckDeadline();
        _renewing = RenewAsync();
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

    /// <summary>Stops the renewals and revokes the lease. If that fails, the lease expires after its TTL.</summary>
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

    private async Task RenewAsync()
    {
        Activity.Current = null; // Renewals are no part of the caller's trace.
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(Lost, _invoker.Disposed);
        var reason = "it has expired or was revoked";
        try
        {
            await foreach (var renewal in _leases.RenewUntilLostAsync(Id, _last, stop.Token).ConfigureAwait(false))
            {
                _last = renewal;
            }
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
        await _renewing.ConfigureAwait(false);
        if (TrustedTime is { Ticks: > 0 } remaining)
        {
            await _leases.TryRevokeAsync(Id, remaining < RevokeTimeout ? remaining : RevokeTimeout).ConfigureAwait(false);
        }
    }
}
