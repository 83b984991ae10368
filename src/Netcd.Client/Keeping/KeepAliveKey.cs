using Netcd.Client.Keys;
using Netcd.Client.Watching;
using Netcd.SharedSource;

namespace Netcd.Client.Keeping;

/// <summary>Holds a key as a lease: refreshes its TTL in the background, and tracks how long it is guaranteed to exist.</summary>
/// <remarks>
/// That time is measured from just before a refresh was sent, while the cluster measures from when it received it. After a process or
/// machine pause, <see cref="IsAlive"/> is correct immediately, and <see cref="Lost"/> fires shortly afterwards. Thread-safe.
/// </remarks>
internal sealed class KeepAliveKey : IAsyncDisposable
{
    private const int RefreshesPerTimeToLive = 3;

    /// <summary>The fraction of the TTL that is relied on. The rest allows for clock drift.</summary>
    private const double SafeTtlFraction = 0.9;

    private readonly NetcdClient _client;
    private readonly string _value;
    private readonly TimeSpan _timeToLive;
    private readonly CancellationTokenSource _lost = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly ITimer _deadline;
    private readonly Task _refreshing;
    private volatile DualTimestamp _refreshSentAt;
    private int _isDisposed;

    /// <param name="client">The client of the cluster.</param>
    /// <param name="created">The key as it was created or written.</param>
    /// <param name="value">
    /// The value that was written. A key with any other value belongs to another owner. Empty matches any value.
    /// </param>
    /// <param name="timeToLive">The TTL that the key was written with.</param>
    /// <param name="sentAt">The time just before the write was sent.</param>
    public KeepAliveKey(NetcdClient client, KeyNode created, string value, TimeSpan timeToLive, DualTimestamp sentAt)
    {
        (_client, _value, _timeToLive, _refreshSentAt) = (client, value, timeToLive, sentAt);
        (Key, CreatedIndex, Lost) = (created.Key, created.CreatedIndex, _lost.Token);
        _deadline = client.Time.CreateTimer(
            static kept => ((KeepAliveKey)kept!).CheckDeadline(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        CheckDeadline();
        _refreshing = RefreshLoopAsync(_stopping.Token);
    }

    public string Key { get; }

    public ulong CreatedIndex { get; }

    /// <summary>
    /// Canceled when the key may no longer exist: it was not refreshed in time, was deleted by another client, or was released.
    /// </summary>
    public CancellationToken Lost { get; }

    /// <summary>Whether the key is guaranteed to exist right now.</summary>
    public bool IsAlive => !_lost.IsCancellationRequested && SafeTimeLeft > TimeSpan.Zero;

    private TimeSpan SafeTimeLeft => (_timeToLive * SafeTtlFraction) - _refreshSentAt.Elapsed(_client.Time);

    private TimeSpan RefreshInterval => _timeToLive / RefreshesPerTimeToLive;

    /// <summary>Deletes the key, so that waiters need not wait for it to expire.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
        {
            return;
        }

        var wasAlive = IsAlive;
        _lost.Cancel(); // Do this first: nothing may rely on the key while it is being deleted.
        _stopping.Cancel();
        await _refreshing.ConfigureAwait(false);
        await _deadline.DisposeAsync().ConfigureAwait(false);
        if (wasAlive)
        {
            await RemoveAsync().ConfigureAwait(false);
        }

        _stopping.Dispose(); // Leave _lost undisposed: its callbacks may be running right now.
    }

    /// <summary>Handles the deadline timer. Signals the loss, or rearms the timer if a refresh has succeeded in the meantime.</summary>
    private void CheckDeadline()
    {
        if (SafeTimeLeft is var left && left > TimeSpan.Zero)
        {
            _deadline.Change(left, Timeout.InfiniteTimeSpan);
        }
        else if (Volatile.Read(ref _isDisposed) == 0)
        {
            _lost.Cancel();
        }
    }

    private async Task RefreshLoopAsync(CancellationToken stopping)
    {
        var backOff = new ExponentialBackOff(_client.Time, RefreshInterval);
        try
        {
            while (!_lost.IsCancellationRequested)
            {
                await ClockDelay.WaitAsync(RefreshInterval, _client.Time, stopping).ConfigureAwait(false);
                while (!_lost.IsCancellationRequested && !await TryRefreshAsync(stopping).ConfigureAwait(false))
                {
                    await backOff.WaitAsync(stopping).ConfigureAwait(false);
                }

                backOff.Reset();
            }
        }
        catch (OperationCanceledException) when (stopping.IsCancellationRequested)
        {
        }
        catch (ObjectDisposedException)
        {
            // The client was disposed first, so the key will expire. The deadline timer signals that.
        }
    }

    /// <summary>Refreshes the key once. Returns false if the attempt should be retried.</summary>
    private async Task<bool> TryRefreshAsync(CancellationToken stopping)
    {
        if (SafeTimeLeft <= TimeSpan.Zero)
        {
            // The deadline has passed, for example during a process pause. A refresh would revive a key that is considered lost.
            _lost.Cancel();
            return true;
        }

        var sentAt = DualTimestamp.Now(_client.Time);
        try
        {
            var ifOwned = new WriteOptions { PreviousValue = _value.Length > 0 ? _value : null, IsHarmlessIfLate = true };
            await SendAsync(
                cancellationToken => _client.Keys.RefreshAsync(Key, _timeToLive, ifOwned, cancellationToken),
                stopping).ConfigureAwait(false);
            _refreshSentAt = sentAt;
            return true;
        }
        catch (NetcdException failure) when (TransientFailure.Matches(failure))
        {
            return false;
        }
        catch (NetcdException)
        {
            _lost.Cancel(); // The key is gone, has another owner, or is no longer accessible to this user.
            return true;
        }
    }

    private async Task RemoveAsync()
    {
        for (var attempts = 2; attempts > 0; attempts--)
        {
            try
            {
                var ifOwned = new DeleteOptions { PreviousValue = _value.Length > 0 ? _value : null, IsHarmlessIfLate = true };
                await SendAsync(
                    cancellationToken => _client.Keys.DeleteAsync(Key, ifOwned, cancellationToken),
                    CancellationToken.None).ConfigureAwait(false);
                return;
            }
            catch (NetcdException failure) when (TransientFailure.Matches(failure))
            {
                // Retry once. After that, let the key expire.
            }
            catch (Exception error) when (error is NetcdException or ObjectDisposedException)
            {
                return; // Either the key is already gone, or the client is disposed and the key will expire.
            }
        }
    }

    /// <summary>Sends a request with a timeout short enough for two attempts to fit within the TTL.</summary>
    /// <exception cref="NetcdException">
    /// The request failed. If the member did not respond, the next request starts with another one.
    /// </exception>
    private async Task SendAsync(Func<CancellationToken, Task<KeyAnswer>> send, CancellationToken stopping)
    {
        var endpoint = _client.Endpoints[0];
        using var timeout = new CancellationTokenSource(RefreshInterval, _client.Time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(stopping, timeout.Token);
        try
        {
            await send(linked.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException timedOut) when (!stopping.IsCancellationRequested)
        {
            _client.SkipEndpoint(endpoint);
            throw new ClusterUnavailableException(
                [new EndpointFailure(endpoint, "the refresh timed out", timedOut)], mayBeDone: true);
        }
        catch (NetcdException failure) when (TransientFailure.Matches(failure))
        {
            _client.SkipEndpoint(endpoint);
            throw;
        }
    }
}
