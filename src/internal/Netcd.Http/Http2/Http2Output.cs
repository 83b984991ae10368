using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Netcd.Http.Connections;

namespace Netcd.Http.Http2;

/// <summary>Counts the bytes and frames that Kestrel writes, and sends <c>too_many_pings</c> once the ping policy is violated.</summary>
/// <remarks>Kestrel cannot send that GOAWAY. It flushes whole frames only, so one more frame fits before any flush.</remarks>
internal sealed class Http2Output(BatchingOutput inner, Http2Input input, PingPolicy? pings, Action<long> countBytes) : PipeWriter
{
    private const byte DataFrame = 0;
    private const byte HeadersFrame = 1;
    private const byte ResetFrame = 3;
    private const byte SettingsFrame = 4;
    private const int EndStreamFlag = 0x1;
    private const int FrameHeaderBytes = 9;

    private bool _hasSentGoAway;

    private static ReadOnlySpan<byte> GoAwayHeader => [0, 0, 22, 7, 0, 0, 0, 0, 0]; // RFC 9113 §6.8.

    private static ReadOnlySpan<byte> EnhanceYourCalm => [0, 0, 0, 11];

    public override Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(RoomFor(sizeHint));

    public override Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(RoomFor(sizeHint));

    public override void Advance(int bytes)
    {
        pings?.OnSent(bytes);
        countBytes(bytes);
        inner.Advance(bytes);
    }

    public override ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken = default)
    {
        if (pings is { IsViolated: true } && !_hasSentGoAway)
        {
            _hasSentGoAway = true;
            WriteGoAway();
        }

        Scan(inner.Unflushed);
        var isOfWriteLoop = inner.Unflushed is [_, _, _, DataFrame or HeadersFrame, ..];
        var bytes = inner.Unflushed.Length;
        var flush = inner.FlushAsync(cancellationToken);
        input.Probes?.OnSent(bytes);
        return isOfWriteLoop ? WriteLoopContext.Capture(flush) : flush;
    }

    public override void CancelPendingFlush() => inner.CancelPendingFlush();

    public override void Complete(Exception? exception = null) => inner.Complete(exception);

    public override ValueTask CompleteAsync(Exception? exception = null) => inner.CompleteAsync(exception);

    /// <summary>Kestrel asks for a frame at a time. A buffer that doubled until it held a large slice would copy it once more.</summary>
    private int RoomFor(int sizeHint) => inner.Unflushed.Length is > Slices.BytesMin and var writtenBytes && input.Window is { } window
        ? Math.Max(sizeHint, window.EstimateNextFlush() - writtenBytes)
        : sizeHint;

    private void Scan(Span<byte> frames)
    {
        while (frames is [_, _, _, var type, var flags, _, _, _, _, .. var rest])
        {
            var length = Math.Min(BinaryPrimitives.ReadInt32BigEndian(frames) >>> 8, rest.Length);
            if (type == DataFrame)
            {
                input.Window?.OnDataFrame(length);
            }
            else if (type == SettingsFrame)
            {
                input.Streams?.Advertise(rest[..length]);
            }

            if (type == ResetFrame || (type is DataFrame or HeadersFrame && (flags & EndStreamFlag) != 0))
            {
                input.Streams?.OnClosed(BinaryPrimitives.ReadInt32BigEndian(frames[(FrameHeaderBytes - sizeof(int))..]));
            }

            frames = rest[length..];
        }
    }

    /// <summary>grpc-go drops the frame unless its last stream is 0 or odd, and retries the streams above it.</summary>
    private void WriteGoAway()
    {
        Span<byte> lastStream = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(lastStream, input.LastStreamId);
        inner.Write(GoAwayHeader);
        inner.Write(lastStream);
        inner.Write(EnhanceYourCalm);
        inner.Write("too_many_pings"u8);
    }
}
