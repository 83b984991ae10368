using System.Buffers;
using System.IO.Pipelines;
using System.Runtime.InteropServices;
using Netcd.Http.Connections;
using Netcd.Platform;

namespace Netcd.Http.Http2;

/// <summary>Sends the responses that an HTTP/2 connection flushes in a row with one system call, and in one TLS record.</summary>
/// <remarks>
/// Kestrel flushes each response by itself. Here a flush only queues its bytes. One send loop at a time drains the queue, after
/// the other work in the thread's <see cref="RunQueue"/>. No timer delays a byte.
/// </remarks>
/// <param name="inner">The socket, or TLS. Only the send loop uses it.</param>
internal sealed class BatchingOutput(PipeWriter inner) : PipeWriter
{
    /// <summary>From this size on, the queue is sent at once, and a flush waits until the send loop takes it (backpressure).</summary>
    public const int BatchBytesMax = 64 * 1024;

    private readonly Lock _lock = new();
    private PooledBuffer _unflushed = new(); // Only the writer uses it.
    private PooledBuffer _queued = new();
    private PooledBuffer _sending = new(); // Only the send loop uses it.
    private TaskCompletionSource<FlushResult>? _waitingFlush;
    private TaskCompletionSource? _drained;
    private bool _isSending; // Whether the send loop is scheduled or runs.
    private bool _isEnding;
    private volatile bool _isClosed;
    private volatile bool _isStalled; // Whether the send loop waits for the client.

    /// <summary>The bytes since the last flush.</summary>
    public Span<byte> Unflushed => MemoryMarshal.AsMemory(_unflushed.WrittenMemory).Span;

    private Action Send => field ??= () => _ = SendAsync();

    /// <summary>Returns what the socket takes besides the queued bytes. Any thread.</summary>
    public int MeasureFree()
    {
        var freeBytes = _isStalled ? 0 : Slices.MeasureFree(inner);
        lock (_lock)
        {
            return freeBytes - _queued.Written.Length;
        }
    }

    public override Memory<byte> GetMemory(int sizeHint = 0) => _unflushed.GetMemory(sizeHint);

    public override Span<byte> GetSpan(int sizeHint = 0) => _unflushed.GetSpan(sizeHint);

    public override void Advance(int bytes) => _unflushed.Advance(bytes);

    /// <summary>Queues the written bytes. The result has <c>IsCompleted</c> set once a send has found the client gone.</summary>
    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        if (_unflushed.Written.IsEmpty)
        {
            return new(Result());
        }

        bool isFull;
        lock (_lock)
        {
            Enqueue();
            isFull = _queued.Written.Length >= (_isStalled ? Slices.BytesMin : BatchBytesMax);
            if (_isSending)
            {
                return isFull
                    ? new((_waitingFlush ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task.WaitAsync(cancellationToken))
                    : new(Result());
            }

            _isSending = true;
        }

        if (isFull || !RunQueue.TryPostLast(Send))
        {
            Send();
        }

        return new(Result());
    }

    /// <summary>Queues a frame behind the flushed bytes, which end with a whole frame. Any thread.</summary>
    public void Insert(ReadOnlySpan<byte> frame)
    {
        lock (_lock)
        {
            if (_isEnding)
            {
                return;
            }

            _queued.Write(frame);
            if (_isSending)
            {
                return;
            }

            _isSending = true;
        }

        if (!RunQueue.TryPostLast(Send))
        {
            Send();
        }
    }

    /// <summary>Completes when all flushed bytes are sent, or the client is gone.</summary>
    public Task DrainAsync()
    {
        lock (_lock)
        {
            _isEnding = true;
            return _isSending ? (_drained ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task : Task.CompletedTask;
        }
    }

    /// <summary>Ends the wait of a flush. Its bytes stay queued.</summary>
    public override void CancelPendingFlush()
    {
        lock (_lock)
        {
            ReleaseFlush(new FlushResult(isCanceled: true, _isClosed));
        }
    }

    /// <summary>Drops the unflushed bytes. The connection's owner completes the inner writer, after <see cref="DrainAsync"/>.</summary>
    public override void Complete(Exception? exception = null) => _unflushed.Clear();

    private void Enqueue()
    {
        if (_queued.Written.IsEmpty)
        {
            (_queued, _unflushed) = (_unflushed, _queued);
        }
        else
        {
            _queued.Write(_unflushed.Written);
            _unflushed.Clear();
        }
    }

    private async Task SendAsync()
    {
        for (var isRepeated = false; TryDequeue(); isRepeated = true)
        {
            // Other threads may keep the queue full, and a socket thread must not serve one connection for long.
            await RunQueue.LeaveAsync(when: isRepeated && RunQueue.IsSliceOver);
            try
            {
                if (!_isClosed)
                {
                    var write = inner.WriteAsync(_sending.WrittenMemory);
                    _isStalled = !write.IsCompleted;
                    _isClosed = (await write).IsCompleted;
                }
            }
#pragma warning disable CA1031 // No caller waits for this loop. After any failure the bytes have a gap, so nothing may follow them.
            catch (Exception)
#pragma warning restore CA1031
            {
                _isClosed = true;
            }

            _isStalled = false;
            _sending.Clear();
        }
    }

    private bool TryDequeue()
    {
        lock (_lock)
        {
            (_sending, _queued) = (_queued, _sending);
            ReleaseFlush(Result());
            _isSending = !_sending.Written.IsEmpty;
            if (!_isSending)
            {
                _drained?.SetResult();
                _drained = null;
            }

            return _isSending;
        }
    }

    private void ReleaseFlush(FlushResult result)
    {
        _waitingFlush?.SetResult(result);
        _waitingFlush = null;
    }

    private FlushResult Result() => new(isCanceled: false, _isClosed);
}
