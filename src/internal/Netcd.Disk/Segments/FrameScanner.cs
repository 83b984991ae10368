using Netcd.Disk.Files;

namespace Netcd.Disk.Segments;

/// <summary>Searches a part of a segment for frames, which need not be intact. It reads only their heads.</summary>
/// <param name="file">The segment.</param>
/// <param name="start">Where the first frame may begin.</param>
/// <param name="end">Where the last one must end.</param>
internal sealed class FrameScanner(IFile file, long start, long end)
{
    /// <summary>Room for the fields before the data, and for a whole state.</summary>
    private const int HeadBytes = 128;
    private const int WindowBytes = 64 * 1024;

    private readonly byte[] _window = new byte[WindowBytes];
    private long _windowOffset;
    private int _windowBytes;

    /// <summary>The offset of the last frame found.</summary>
    public long Offset { get; private set; }

    /// <summary>The offset just after it.</summary>
    public long End { get; private set; } = start;

    public RecordLayout Record { get; private set; }

    /// <summary>The first bytes of its data.</summary>
    public ReadOnlySpan<byte> DataHead => RecordHead(ReadWindow(Offset), Record.Bytes)[Record.DataStart..];

    /// <summary>Advances to the next frame. Returns false if there is none.</summary>
    public bool Next()
    {
        for (var offset = End; offset < end - FrameHeader.Bytes && ReadWindow(offset) is { Length: > FrameHeader.Bytes } bytes;)
        {
            if (FrameHeader.TryParse(bytes, out var header) && header.FrameBytes <= end - offset
                && RecordLayout.TryParse(RecordHead(bytes, header.RecordBytes), header.RecordBytes, out var record)
                && record.Bytes == header.RecordBytes)
            {
                (Offset, End, Record) = (offset, offset + header.FrameBytes, record);
                return true;
            }

            var zeros = bytes.IndexOfAnyExcept((byte)0) is >= 0 and var first ? first : bytes.Length;
            offset += Math.Max(1, zeros - FrameHeader.Bytes); // No length field is all zeros.
        }

        return false;
    }

    private static ReadOnlySpan<byte> RecordHead(ReadOnlySpan<byte> frame, int recordBytes) =>
        frame[FrameHeader.Bytes..Math.Min(FrameHeader.Bytes + recordBytes, Math.Min(frame.Length, HeadBytes))];

    /// <summary>Returns the bytes from an offset on: at least a head, unless the file ends.</summary>
    private ReadOnlySpan<byte> ReadWindow(long offset)
    {
        if (offset + HeadBytes > _windowOffset + _windowBytes)
        {
            (_windowOffset, _windowBytes) = (offset, file.Read(offset, _window));
        }

        return _window.AsSpan((int)(offset - _windowOffset).._windowBytes);
    }
}
