using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Netcd.Http.Accepting;
using Netcd.Platform;

namespace Netcd.Http.Http2;

/// <summary>
/// Counts the bytes that Kestrel reads, reports pings to the policy, and hides stray frames of canceled calls. Ends the input once the
/// policy is violated.
/// </summary>
/// <param name="inner">The connection's bytes, from the preface on.</param>
/// <param name="pings">Null if the client may ping at will.</param>
/// <param name="countBytes">Counts received bytes.</param>
internal sealed class Http2Input(PipeReader inner, PingPolicy? pings, Action<long> countBytes) : PipeReader
{
    /// <summary>Preface, settings, their ack and the first request may each need a read. These go ahead of other input.</summary>
    internal const int OpeningReadsMax = 4;

    /// <summary>A frame of this size needs more than one read.</summary>
    private const int LargeFrameBytes = 8 << 10;

    private const int PrefaceBytes = 24;
    private const int FrameHeaderBytes = 9;
    private const int TypeOffset = 3;
    private const byte DataFrame = 0;
    private const byte HeadersFrame = 1;
    private const byte ResetFrame = 3;
    private const byte PingFrame = 6;
    private const byte WindowUpdateFrame = 8;
    private const byte UnknownFrame = 0xff;
    private const int AckFlag = 0x1;
    private const int ResetStreamsMax = 256;

    private int[] _resetStreams = []; // The streams that the client has reset last, as a ring.
    private uint _resetCount;
    private int _lastStreamId;
    private long _readsBeforeStream;
    private ReadOnlySequence<byte> _buffer;
    private long _nextFrame = PrefaceBytes; // From the start of the unconsumed bytes.
    private bool _isEnded;
    private bool _wasDataLarge; // Of the last DATA frame.

    public IConnectionGuards? Guards { get; init; }

    public WindowProbes? Probes { get; init; }

    public ConnectionWindow? Window { get; init; }

    /// <summary>Null without a limit.</summary>
    public StreamLimit? Streams { get; init; }

    /// <summary>The highest stream that the client has opened; 0 if none.</summary>
    public int LastStreamId => Volatile.Read(ref _lastStreamId);

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (pings is { IsViolated: true } && _nextFrame <= 0) // Kestrel has the last ping; the GOAWAY follows its ack.
        {
            _isEnded = true;
            return new ReadResult(ReadOnlySequence<byte>.Empty, isCanceled: false, isCompleted: true);
        }

        while (true)
        {
            var reading = inner.ReadAsync(cancellationToken);
            var hasWaited = !reading.IsCompleted;
            var read = await reading;
            if (RunQueue.IsBacklogged)
            {
                Guards?.OnActed(ConnectionGuard.BusyPool);
            }

            var isOpening = _lastStreamId == 0 && _readsBeforeStream++ < OpeningReadsMax;
            var isTransfer = _wasDataLarge || Window?.IsWithinEvent == true || HasLargeFrame(read.Buffer.FirstSpan);

            // Only after a wait may it open the queue. Otherwise Kestrel would go on only after the scope.
            await RunQueue.EnterAsync(mayOpen: hasWaited, hasBegun: isOpening, isTransfer);
            if (TryPassOn(ref read))
            {
                return read;
            }
        }
    }

    public override bool TryRead(out ReadResult result) => inner.TryRead(out result) && TryPassOn(ref result);

    public override void AdvanceTo(SequencePosition consumed) => AdvanceTo(consumed, consumed);

    public override void AdvanceTo(SequencePosition consumed, SequencePosition examined)
    {
        if (_isEnded)
        {
            return;
        }

        var bytes = _buffer.Slice(0, consumed).Length;
        countBytes(bytes);
        _nextFrame -= bytes;
        _buffer = default;
        inner.AdvanceTo(consumed, examined);
    }

    public override void CancelPendingRead() => inner.CancelPendingRead();

    public override void Complete(Exception? exception = null) => inner.Complete(exception);

    public override ValueTask CompleteAsync(Exception? exception = null) => inner.CompleteAsync(exception);

    private static int LengthOf(ReadOnlySpan<byte> frame) => BinaryPrimitives.ReadInt32BigEndian(frame) >>> 8;

    private bool HasLargeFrame(ReadOnlySpan<byte> input)
    {
        for (var at = (int)_nextFrame; at >= 0 && at + FrameHeaderBytes <= input.Length; at += FrameHeaderBytes + LengthOf(input[at..]))
        {
            if (LengthOf(input[at..]) >= LargeFrameBytes)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Holds back an incomplete frame header, which Kestrel would consume unseen. False if nothing else is there.</summary>
    private bool TryPassOn(ref ReadResult read)
    {
        var buffer = read.Buffer;
        Scan(buffer);
        if (_nextFrame >= buffer.Length || read.IsCompleted || pings is { IsViolated: true })
        {
            return true;
        }

        if (_nextFrame == 0 && !read.IsCanceled)
        {
            inner.AdvanceTo(buffer.Start, buffer.End);
            return false;
        }

        read = new ReadResult(buffer.Slice(0, _nextFrame), read.IsCanceled, isCompleted: false);
        return true;
    }

    /// <summary>Visits each frame header once.</summary>
    private void Scan(in ReadOnlySequence<byte> buffer)
    {
        _buffer = buffer;
        Span<byte> header = stackalloc byte[FrameHeaderBytes];
        var (rest, skipped) = (buffer, 0L);
        while (pings is not { IsViolated: true } && _nextFrame >= 0 && buffer.Length - _nextFrame >= FrameHeaderBytes)
        {
            (rest, skipped) = (rest.Slice(_nextFrame - skipped), _nextFrame);
            rest.Slice(0, FrameHeaderBytes).CopyTo(header);
            if (header is [0, 0, sizeof(int), WindowUpdateFrame, _, 0, 0, 0, 0] && !TryCountWindowUpdate(rest.Slice(FrameHeaderBytes)))
            {
                return;
            }

            _nextFrame += FrameHeaderBytes + LengthOf(header);
            if (header[TypeOffset] == DataFrame)
            {
                _wasDataLarge = LengthOf(header) >= LargeFrameBytes;
            }

            if (!Accept(type: header[TypeOffset], flags: header[4], BinaryPrimitives.ReadInt32BigEndian(header[5..]) & int.MaxValue)
                || (rest.FirstSpan.StartsWith(WindowProbes.Probe) && pings is not { IsViolated: true } && Probes?.TryDelay() == true))
            {
                Disguise(rest);
            }
        }
    }

    /// <summary>Returns false if the payload is incomplete. The frame is then held back.</summary>
    private bool TryCountWindowUpdate(in ReadOnlySequence<byte> payload)
    {
        var reader = new SequenceReader<byte>(payload);
        var isComplete = reader.TryReadBigEndian(out int increment);
        Window?.OnWindowUpdate(increment & int.MaxValue);
        return isComplete;
    }

    /// <summary>Returns false for a frame that grpc-go ignores, and for which Kestrel would close the connection.</summary>
    private bool Accept(byte type, byte flags, int streamId)
    {
        switch (type)
        {
            case PingFrame when (flags & AckFlag) == 0:
                pings?.OnPing();
                return true;
            case HeadersFrame when int.IsOddInteger(streamId) && streamId > _lastStreamId:
                Volatile.Write(ref _lastStreamId, streamId);
                Streams?.OnOpened(streamId);
                return true;

            // gRPC's C library resets a canceled call whose headers it has not sent, and may update the window of one that it has reset.
            case ResetFrame or WindowUpdateFrame when streamId > _lastStreamId || (streamId != 0 && _resetStreams.Contains(streamId)):
                return false;
            case ResetFrame:
                _resetStreams = _resetStreams is [] ? new int[ResetStreamsMax] : _resetStreams;
                _resetStreams[_resetCount++ % ResetStreamsMax] = streamId;
                Streams?.OnClosed(streamId);
                return true;
            default:
                return true;
        }
    }

    /// <summary>Gives a frame an unknown type, which a receiver must ignore (RFC 9113 §5.5).</summary>
    private static void Disguise(in ReadOnlySequence<byte> frame)
    {
        foreach (var segment in frame.Slice(TypeOffset, 1))
        {
            MemoryMarshal.AsMemory(segment).Span.Fill(UnknownFrame);
        }
    }
}
