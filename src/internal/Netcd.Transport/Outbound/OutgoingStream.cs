using System.Buffers;
using System.Threading.Channels;
using Netcd.Http;
using Netcd.Raft.Messages;
using Netcd.Transport.Framing;

namespace Netcd.Transport.Outbound;

/// <summary>Writes queued messages to a stream that a peer has dialed, until either side closes it.</summary>
/// <remarks>Any thread may enqueue and close. The connection's own thread runs the write loop.</remarks>
#pragma warning disable CA1001 // The wait handle of the semaphore is never used, and a sender may arrive after the close.
internal sealed class OutgoingStream(PeerContext contact, StreamKind kind)
#pragma warning restore CA1001
{
    private const int QueueMessagesMax = 4096;

    /// <summary>The batch size at which data is sent. A smaller batch is sent when the queue is empty.</summary>
    private const int BatchBytesMax = 64 * 1024;

    /// <summary>A buffer that grew beyond this size for large messages is released after the next link heartbeat.</summary>
    private const int MaxRetainedBufferBytes = 1024 * 1024;

    private static readonly TimeSpan HeartbeatPeriod = TimeSpan.FromSeconds(5) / 3;
    private static readonly TimeSpan WriteTimeout = TimeSpan.FromSeconds(5);

    private readonly string _source = StreamKinds.NameOf(kind);
    private readonly IFrameEncoder _encoder = StreamKinds.CreateEncoder(kind, contact.Local.Options.Dialect);

    /// <summary>Null represents a link heartbeat, so that the writer waits on a single queue.</summary>
    private readonly Channel<Message?> _queue = Channel.CreateBounded<Message?>(
        new BoundedChannelOptions(QueueMessagesMax) { SingleReader = true });

    /// <summary>Held while a thread encodes and writes.</summary>
    private readonly SemaphoreSlim _writeLock = new(initialCount: 0, maxCount: 1);

    private HttpExchange? _exchange;
    private ITimer? _writeTimeoutTimer;
    private ArrayBufferWriter<byte> _batch = new();
    private int _appendsInBatch;
    private bool _hasLinkHeartbeat;
    private long _batchStartedAt;
    private volatile bool _isClosed;

    /// <summary>Whether the stream is closed and accepts no more messages.</summary>
    public bool IsClosed => _isClosed;

    /// <summary>Enqueues a message. Returns false if the queue is full or closed.</summary>
    /// <param name="message">The message.</param>
    /// <param name="isDirect">Whether the caller's thread sends it if the stream is idle, instead of waking the writer.</param>
    public bool TryQueue(Message message, bool isDirect) => (isDirect && TrySend(message)) || _queue.Writer.TryWrite(message);

    /// <summary>Makes <see cref="RunAsync"/> complete soon. Queued messages are lost.</summary>
    public void Close()
    {
        _isClosed = true;
        _queue.Writer.TryComplete();
    }

    /// <summary>Writes until the stream is closed or the peer disconnects.</summary>
    public async Task RunAsync(HttpExchange exchange)
    {
        var time = contact.Local.Time;
        await using var onAbort = exchange.Aborted.UnsafeRegister(
            static state => ((OutgoingStream)state!).Close(), this);
        await using var heartbeat = time.CreateTimer(
            static state => ((OutgoingStream)state!)._queue.Writer.TryWrite(item: null),
            this, HeartbeatPeriod, HeartbeatPeriod);
        await using var writeTimeout = time.CreateTimer(
            static state => ((HttpExchange)state!).Disconnect(),
            exchange, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        (_exchange, _writeTimeoutTimer) = (exchange, writeTimeout);
        _writeLock.Release();
        while (await _queue.Reader.WaitToReadAsync() && !_isClosed)
        {
            await _writeLock.WaitAsync();
            while (!_isClosed && _batch.WrittenCount < BatchBytesMax && _queue.Reader.TryRead(out var message))
            {
                Encode(message);
            }

            await SendAsync();
            _writeLock.Release();
            if (_queue.Reader.Count > 0)
            {
                // A flush that has waited ends on a socket thread. Its other sockets would wait for a follower's whole catch-up.
                await Task.Yield();
            }
        }

        await _writeLock.WaitAsync(); // Never released: no further writes are allowed.
        Close();
        ReportLost();
    }

    private bool TrySend(Message message)
    {
        if (!_writeLock.Wait(TimeSpan.Zero))
        {
            return false;
        }

        if (_isClosed || _queue.Reader.Count > 0)
        {
            _writeLock.Release();
            return false;
        }

        Encode(message);
        _ = SendAndReleaseAsync();
        return true;
    }

    private async Task SendAndReleaseAsync()
    {
        try
        {
            await SendAsync();
        }
        finally
        {
            _writeLock.Release();
        }
    }

    private void Encode(Message? message)
    {
        if (_batch.WrittenCount == 0)
        {
            _batchStartedAt = contact.Local.Time.GetTimestamp();
        }

        if (message is null)
        {
            _encoder.EncodeLinkHeartbeat(_batch);
            _hasLinkHeartbeat = true;
            return;
        }

        _encoder.Encode(_batch, message);
        _appendsInBatch += kind == StreamKind.Append ? 1 : 0;
    }

    private async ValueTask SendAsync()
    {
        _exchange!.Write(_batch.WrittenSpan);
        var flush = _exchange.FlushAsync();
        if (!flush.IsCompleted)
        {
            _writeTimeoutTimer!.Change(contact.Local.Options.Extend(WriteTimeout), Timeout.InfiniteTimeSpan);
            await flush;
            _writeTimeoutTimer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        }
        else
        {
            await flush;
        }

        contact.Traffic.AddSent(_batch.WrittenCount);
        RecordAppendLatency();
        if (_batch.Capacity > MaxRetainedBufferBytes && _hasLinkHeartbeat)
        {
            _batch = new ArrayBufferWriter<byte>();
        }

        _batch.ResetWrittenCount();
        _hasLinkHeartbeat = false;
    }

    /// <summary>Records append latencies. As in etcd, the latency is the time taken to write the append.</summary>
    private void RecordAppendLatency()
    {
        if (_appendsInBatch > 0)
        {
            var latency = contact.Local.Time.GetElapsedTime(_batchStartedAt);
            var follower = contact.Local.Statistics.Follower(contact.Member);
            for (; _appendsInBatch > 0; _appendsInBatch--)
            {
                follower.Succeeded(latency);
            }
        }
    }

    private void ReportLost()
    {
        var isLost = false;
        while (_queue.Reader.TryRead(out var message))
        {
            if (message is not null)
            {
                isLost = true;
                contact.Traffic.CountFailure();
            }
        }

        if (isLost)
        {
            contact.Local.Receiver.ReportUnreachable(contact.Member);
        }

        contact.LogStateChange($"lost {kind} writer", suppressed => TransportLog.Lost(
            contact.Local.Logger, contact.Member, _source, "writer", suppressed));
    }
}
