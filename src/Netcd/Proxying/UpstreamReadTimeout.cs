namespace Netcd.Proxying;

/// <summary>Cancels the wait for a member when the read times out or the client disconnects.</summary>
internal sealed class UpstreamReadTimeout : IDisposable
{
    private readonly TimeSpan _timeout;
    private readonly CancellationToken _clientAborted;
    private readonly CancellationTokenSource _timer;
    private readonly CancellationTokenSource _linked;

    /// <param name="timeout">How long the member may send nothing; infinite for no limit.</param>
    /// <param name="time">The clock for the timeout.</param>
    /// <param name="clientAborted">Also cancels the wait.</param>
    public UpstreamReadTimeout(TimeSpan timeout, TimeProvider time, CancellationToken clientAborted)
    {
        (_timeout, _clientAborted) = (timeout, clientAborted);
        _timer = new CancellationTokenSource(timeout, time);
        _linked = CancellationTokenSource.CreateLinkedTokenSource(_timer.Token, clientAborted);
    }

    public CancellationToken Token => _linked.Token;

    /// <summary>Whether the wait was canceled by the timeout and not by the client.</summary>
    public bool IsExpired => _timer.IsCancellationRequested && !_clientAborted.IsCancellationRequested;

    /// <summary>Restarts the timeout after data was received.</summary>
    public void Reset() => _timer.CancelAfter(_timeout);

    public void Dispose()
    {
        _linked.Dispose();
        _timer.Dispose();
    }
}
