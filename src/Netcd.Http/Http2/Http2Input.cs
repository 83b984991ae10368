using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;

namespace Netcd.Http.Http2;

/// <summary>Counts the bytes that Kestrel reads, and reports pings to the policy. Ends the input once the policy is violated.</summary>
/// <param name="inner">The connection's bytes, from the preface on.</param>
/// <param name="pings">Null if the client may ping at will.</param>
/// <param name="countBytes">Counts received bytes.</param>
internal sealed class Http2Input(PipeReader inner, PingPolicy? pings, Action<long> countBytes) : PipeReader
{
    private const int PrefaceBytes = 24;
    private const int FrameHeaderBytes = 9;
    private const byte HeadersFrame = 1;
    private const byte PingFrame = 6;
    private const int AckFlag = 0x1;

    private readonly byte[] _header = new byte[FrameHeaderBytes];
    private int _headerBytes;
    private int _bytesToSkip = PrefaceBytes;
    private int _lastStreamId;
    private ReadOnlySequence<byte> _buffer;
    private long _scannedBytes; // From the start of the unconsumed bytes.
    private bool _isEnded;

    /// <summary>The highest stream that the client has opened; 0 if none.</summary>
    public int LastStreamId => Volatile.Read(ref _lastStreamId);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (pings is { IsViolated: true } && _scannedBytes <= 0) // Kestrel has the last ping; the GOAWAY follows its ack.
        {
            _isEnded = true;
            return new ReadResult(ReadOnlySequence<byte>.Empty, isCanceled: false, isCompleted: true);
        }

        var read = await inner.ReadAsync(cancellationToken);
        Scan(read.Buffer);
        return read;
    }

    public override bool TryRead(out ReadResult result)
    {
        var hasRead = inner.TryRead(out result);
        if (hasRead)
        {
            Scan(result.Buffer);
        }

        return hasRead;
    }

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        if (_isEnded)
        {
            return;
        }

        var bytes = _buffer.Slice(0, consumed).Length;
        countBytes(bytes);
        _scannedBytes -= bytes;
        _buffer = default;
        inner.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => inner.CancelPendingRead();

    public override void Complete(Exception? exception = null) => inner.Complete(exception);

    public override ValueTask CompleteAsync(Exception? exception = null) => inner.CompleteAsync(exception);

    private void Scan(in ReadOnlySequence<byte> buffer)
    {
        _buffer = buffer;
        if (pings is { IsViolated: false })
        {
            foreach (var segment in buffer.Slice(_scannedBytes))
            {
                ScanFrames(segment.Span, pings);
            }

            _scannedBytes = buffer.Length;
        }
    }

    private void ScanFrames(ReadOnlySpan<byte> bytes, PingPolicy policy)
    {
        while (bytes.Length > _bytesToSkip)
        {
            var taken = Math.Min(FrameHeaderBytes - _headerBytes, bytes.Length - _bytesToSkip);
            bytes.Slice(_bytesToSkip, taken).CopyTo(_header.AsSpan(_headerBytes));
            bytes = bytes[(_bytesToSkip + taken)..];
            (_bytesToSkip, _headerBytes) = (0, _headerBytes + taken);
            if (_headerBytes == FrameHeaderBytes)
            {
                (_bytesToSkip, _headerBytes) = (BinaryPrimitives.ReadInt32BigEndian(_header) >>> 8, 0);
                OnFrame(type: _header[3], flags: _header[4], BinaryPrimitives.ReadInt32BigEndian(_header.AsSpan(5)) & int.MaxValue, policy);
            }
        }

        _bytesToSkip -= bytes.Length;
    }

    private void OnFrame(byte type, byte flags, int streamId, PingPolicy policy)
    {
        if (type == PingFrame && (flags & AckFlag) == 0)
        {
            policy.OnPing();
        }
        else if (type == HeadersFrame && int.IsOddInteger(streamId) && streamId > _lastStreamId)
        {
            Volatile.Write(ref _lastStreamId, streamId);
        }
    }
}
