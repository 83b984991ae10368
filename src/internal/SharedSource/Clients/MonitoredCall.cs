namespace Netcd.SharedSource.Clients;

/// <summary>One attempt of a request. It records whether the request was sent, and ends once waiting for its response is useless.</summary>
/// <remarks>
/// A request that can be repeated ends when the client leaves the connection, and a while after a leader change. A write that was sent
/// keeps waiting for its caller's timeout: a member may wake up and apply it, and would then overwrite what the caller has written since.
/// </remarks>
internal sealed class MonitoredCall : IDisposable
{
    /// <summary>Why an attempt has ended whose caller has not canceled it.</summary>
    public const string Reason = "no response from a member that has stopped serving, or whose leader has changed";

    private const int LargeTransferBytes = 64 * 1024;
    private const int Unsent = 0;
    private const int Sent = 1;
    private const int Abandoned = 2;

    private readonly HealthMonitor? _monitor;
    private readonly bool _isIdempotent;
    private readonly CancellationTokenSource? _ended;
    private readonly CancellationTokenRegistration _onCanceled;
    private readonly CancellationTokenRegistration _onLeft;
    private readonly CancellationTokenRegistration _onOverdue;
    private int _state;
    private volatile bool _isLarge;

    /// <param name="monitor">The connection's monitor; null for a call that is slow by nature, which only its caller ends.</param>
    /// <param name="isIdempotent">Whether the request may be repeated after it was sent.</param>
    /// <param name="cancellationToken">The caller's token.</param>
    public MonitoredCall(HealthMonitor? monitor, bool isIdempotent, CancellationToken cancellationToken)
    {
        (_monitor, _isIdempotent, Token) = (monitor, isIdempotent, cancellationToken);
        if (monitor is not null)
        {
            _ended = new CancellationTokenSource();
            Token = _ended.Token;
            _onCanceled = cancellationToken.UnsafeRegister(static call => ((MonitoredCall)call!)._ended!.Cancel(), this);
            _onOverdue = monitor.BeginCall().UnsafeRegister(static call => ((MonitoredCall)call!).AbortIfSafe(), this);
            _onLeft = monitor.Left.UnsafeRegister(static call => ((MonitoredCall)call!).AbortIfSafe(), this);
        }
    }

    /// <summary>Canceled by the caller, and when the attempt is aborted.</summary>
    public CancellationToken Token { get; }

    /// <summary>Whether the monitor has ended the attempt.</summary>
    public bool IsAborted { get; private set; }

    /// <summary>Whether the member has served or refused the request, as opposed to failing it.</summary>
    public bool IsAnswered { get; set; }

    /// <summary>Prevents a late send, and returns whether the request was sent before.</summary>
    public bool Abandon() => Interlocked.CompareExchange(ref _state, Abandoned, Unsent) == Sent;

    /// <summary>Records that the request is about to be written to a connection.</summary>
    /// <exception cref="OperationCanceledException">The attempt was abandoned, so the request must not be written.</exception>
    public void MarkSent()
    {
        if (Interlocked.CompareExchange(ref _state, Sent, Unsent) == Abandoned)
        {
            throw new OperationCanceledException("The attempt was abandoned.");
        }
    }

    /// <summary>Records the size of the request or the response. A large one is not aborted: it may be what delays the probes.</summary>
    public void RecordTransfer(long bytes) => _isLarge |= bytes > LargeTransferBytes;

    public void Dispose()
    {
        _onCanceled.Unregister();
        _onLeft.Unregister();
        _onOverdue.Unregister();
        _monitor?.EndCall(IsAnswered);
    }

    private void AbortIfSafe()
    {
        if ((_isIdempotent || !Abandon()) && !_isLarge)
        {
            IsAborted = true;
            _ended!.Cancel(); // Only a call with a monitor gets here.
        }
    }
}
