using System.IO.Pipelines;

namespace Netcd.Http.Tls;

/// <summary>Takes one handshake through the queue, and times it out. Time in the queue is the server's, so it does not count.</summary>
internal sealed class HandshakeTimeout(HandshakeQueue queue, TimeProvider time) : IDisposable
{
    /// <summary>Keeps a silent client from holding a connection forever.</summary>
    public static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(10);

    /// <summary>Once the server has responded, a timeout wastes its work. A client that opens many connections at once is slow.</summary>
    private static readonly TimeSpan BegunTimeMax = TimeSpan.FromMinutes(1);

    private readonly CancellationTokenSource _timeout = new(TimeMax, time);
    private long _resumedAt = time.GetTimestamp();
    private TimeSpan _left = TimeMax;
    private bool _hasSent;

    /// <summary>Canceled when the client has used up its time.</summary>
    public CancellationToken TimedOut => _timeout.Token;

    /// <summary>The time that the client has.</summary>
    public TimeSpan Limit { get; private set; } = TimeMax;

    /// <summary>Stops the clock, and waits in the queue. Call <see cref="Resume"/> afterwards.</summary>
    public HandshakeQueue.Waiter PauseAsync(HandshakeStep step, CancellationToken closed)
    {
        _timeout.CancelAfter(Timeout.InfiniteTimeSpan);
        _left -= time.GetElapsedTime(_resumedAt);
        return queue.WaitAsync(step, closed);
    }

    public void Resume()
    {
        _resumedAt = time.GetTimestamp();
        _timeout.CancelAfter(_left > TimeSpan.Zero ? _left : TimeSpan.Zero);
    }

    /// <summary>Ends the step, however soon the client responds.</summary>
    public void OnSent()
    {
        _hasSent = true;
        if (Limit != BegunTimeMax)
        {
            _left = Limit = BegunTimeMax;
            Resume();
        }
    }

    /// <summary>Reads the client's next bytes. If they begin a new step, it also waits in the queue.</summary>
    public async ValueTask<ReadResult> ReadAsync(PipeReader input, CancellationToken cancellationToken)
    {
        var pending = input.ReadAsync(cancellationToken);
        var isNewStep = _hasSent || !pending.IsCompleted;
        var read = await pending;
        if (isNewStep)
        {
            _hasSent = false;
            await PauseAsync(HandshakeStep.Next, CancellationToken.None);
            Resume();
        }

        return read;
    }

    public void Dispose() => _timeout.Dispose();
}
