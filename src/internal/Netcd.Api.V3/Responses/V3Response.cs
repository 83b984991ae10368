using System.Buffers;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Values;
using Netcd.Server.Admission;
using Netcd.Server.Scheduling;
using Netcd.Server.Time;

namespace Netcd.Api.V3.Responses;

/// <summary>A protobuf response that is encoded slice by slice, so that it holds no copy of its keys and values (decision 85).</summary>
/// <remarks>It is a sequence of parts: a little framing, then content that others may share. A slice may end within content.</remarks>
internal abstract class V3Response
{
    /// <summary>The most framing before a content. A slice may exceed its size by this.</summary>
    private const int FramingBytesMax = ResponseHeaders.BytesMax + (4 * FieldWriter.VarintFieldBytesMax);

    private long _written;
    private Content _content; // What is left of the current part.
    private SharedValues.Entry? _shared;

    /// <summary>The encoded size of the whole response.</summary>
    public long Length { get; protected set; }

    /// <summary>The keys that it returns or reports as deleted.</summary>
    public long KeyCount { get; protected set; }

    public long BytesLeft => Length - _written;

    public bool IsComplete => _written == Length;

    /// <summary>In whose turn the slices after the first are encoded.</summary>
    public Requester Requester { get; set; }

    /// <summary>The scheduler for reads of values from the disk.</summary>
    public IMemberThreads Threads { get; set; } = DedicatedThreads.Instance;

    /// <summary>Ends the wait for a thread that reads values from the disk.</summary>
    public CancellationToken CancellationToken { get; set; }

    /// <summary>Encodes the next bytes. Moves to a thread of its own if a value is only on disk.</summary>
    /// <remarks>Whoever gives up before the end must call <see cref="Release"/>.</remarks>
    public ValueTask WriteSliceAsync(IBufferWriter<byte> output, int bytes)
    {
        var end = _written + Math.Min(bytes, BytesLeft);
        return TryWriteUpTo(end, output, mayBlock: false) ? ValueTask.CompletedTask : WriteFromDiskAsync(end, output);
    }

    /// <summary>Lets go of the value within which the last slice has ended.</summary>
    public void Release()
    {
        _shared?.Release();
        _shared = null;
    }

    /// <summary>Returns a response that encodes the same bytes. Call it before the first slice.</summary>
    public V3Response Clone() => (V3Response)MemberwiseClone();

    /// <summary>Writes the framing of the next part, and returns its content.</summary>
    protected abstract Content NextPart(ref FieldWriter framing);

    private async ValueTask WriteFromDiskAsync(long end, IBufferWriter<byte> output)
    {
        Requester.Request?.Enter(RequestPhase.Disk);
        await Threads.SwitchFor(LongWork.ForDisk, CancellationToken);
        TryWriteUpTo(end, output, mayBlock: true);
        Requester.Request?.Enter(RequestPhase.Response);
    }

    private bool TryWriteUpTo(long end, IBufferWriter<byte> output, bool mayBlock)
    {
        var bytes = (int)(end - _written);
        var writer = new FieldWriter(output.GetSpan((int)Math.Min(bytes + FramingBytesMax, BytesLeft)));
        while (writer.Length < bytes)
        {
            if (_content.Length == 0)
            {
                _content = NextPart(ref writer);
            }
            else if (!TryCopyContent(ref writer, Math.Min(_content.Length, bytes - writer.Length), mayBlock))
            {
                break;
            }
        }

        output.Advance(writer.Length);
        _written += writer.Length;
        return _written >= end;
    }

    private bool TryCopyContent(ref FieldWriter writer, int count, bool mayBlock)
    {
        var target = writer.Rest[..count];
        var (record, isListed) = (_content.Record, _content.IsListed);
        if (!_content.IsExternal)
        {
            (_content.Bytes is { } bytes ? bytes : record.Inline).Slice(_content.Start, count).CopyTo(target);
        }
        else if (count < record.StoredBytes)
        {
            // A shared copy lets the value outlast a compaction. A list would still lose its next value, and so saves that copy.
            if (!(isListed && record.TryCopyFromMemory(_content.Start, target))
                && !(_shared ??= SharedValues.Hold(record)).TryCopy(_content.Start, target, mayBlock, isListed))
            {
                return false;
            }
        }
        else if (!(isListed ? record.TryCopyForList(target, mayBlock) : record.TryCopyTo(target, mayBlock)))
        {
            return false;
        }

        writer.Reserve(count);
        _content.Start += count;
        _content.Length -= count;
        if (_content.Length == 0)
        {
            Release();
        }

        return true;
    }

    /// <summary>A range of an array, of a record's inline bytes, or of a record whose value is in the store.</summary>
    protected record struct Content(byte[]? Bytes, KeyRecord Record, int Start, int Length, bool IsExternal, bool IsListed)
    {
        public static Content Of(ArraySegment<byte> bytes) => new() { Bytes = bytes.Array, Start = bytes.Offset, Length = bytes.Count };

        public static Content Of(KeyRecord record, bool isListed) =>
            new(Bytes: null, record, Start: 0, record.StoredBytes, record.IsExternal, isListed);

        public static Content OfInline(KeyRecord record, int start, int end) =>
            new() { Record = record, Start = start, Length = end - start };
    }
}
