namespace Netcd.Http.Connections;

/// <summary>Closes a connection whose client stalls in the middle of a request.</summary>
/// <remarks>Uses one timer per connection, created lazily because most requests arrive in one read.</remarks>
/// <param name="time">The clock.</param>
/// <param name="onTimeout">Called on timeout to wake the pending read.</param>
#pragma warning disable CA1001 // The connection calls Close, which disposes of the timer.
internal sealed class StallTimeout(TimeProvider time, Action onTimeout)
#pragma warning restore CA1001
{
    /// <summary>Applies to a whole request head, and to each read of a body.</summary>
    public static readonly TimeSpan TimeMax = TimeSpan.FromMinutes(1);

    private ITimer? _timer;
    private volatile bool _isRunning;

    /// <summary>Starts the timer unless it is already running.</summary>
    public void Start()
    {
        if (_isRunning)
        {
            return;
        }

        _isRunning = true;
        if (_timer is null)
        {
            _timer = time.CreateTimer(
                static state => ((StallTimeout)state!).Fire(), this, TimeMax, Timeout.InfiniteTimeSpan);
        }
        else
        {
            _timer.Change(TimeMax, Timeout.InfiniteTimeSpan);
        }
    }

    public void Stop()
    {
        if (_isRunning)
        {
            _isRunning = false;
            _timer?.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
    }

    public void Close()
    {
        _isRunning = false;
        _timer?.Dispose();
    }

    private void Fire()
    {
        if (_isRunning)
        {
            onTimeout();
        }
    }
}
