namespace Netcd.Disk.Segments;

/// <summary>Searches past a bad record for records from a later write, which prove that the bad record was once synced.</summary>
internal static class LaterWriteScanner
{
    /// <summary>The position within what one unsynced write may leave: commit-only states, then one batch or one marker.</summary>
    private enum WritePhase
    {
        Commits,
        Entries,
        Complete,
    }

    /// <summary>Returns the offset in <paramref name="tail"/> of the first record of a later write, or null if there is none.</summary>
    /// <param name="tail">The bytes after the start of the bad record.</param>
    /// <param name="hasMarks">Whether writes may have overlapped their syncs. Then only a second sync mark is proof.</param>
    public static int? Find(ReadOnlySpan<byte> tail, bool hasMarks)
    {
        var phase = WritePhase.Commits;
        var markCount = 0;
        ReadOnlySpan<byte> previousState = [];
        for (var offset = 0; offset < tail.Length - FrameHeader.Bytes;)
        {
            if (!TryParseFrame(tail[offset..], out var type, out var data, out var frameBytes))
            {
                previousState = [];
                offset++;
                continue;
            }

            if (type == RecordType.State && !data.IsEmpty && data.SequenceEqual(previousState))
            {
                if (++markCount == 2)
                {
                    return offset;
                }
            }
            else if (!hasMarks)
            {
                if (Next(phase, type) is not { } next)
                {
                    return offset;
                }

                phase = next;
            }

            previousState = type == RecordType.State ? data : [];
            offset += frameBytes;
        }

        return null;
    }

    /// <summary>Returns the end and the checksum of the first frame, which need not be sound; null if there is none.</summary>
    public static (int End, uint Crc)? FindFrame(ReadOnlySpan<byte> bytes)
    {
        for (var offset = 0; offset < bytes.Length - FrameHeader.Bytes; offset++)
        {
            if (TryParseFrame(bytes[offset..], out _, out _, out var frameBytes)
                && FrameHeader.TryParse(bytes[offset..], out var header)
                && RecordLayout.TryParse(bytes.Slice(offset + FrameHeader.Bytes, header.RecordBytes), out var layout))
            {
                return (offset + frameBytes, layout.Crc);
            }
        }

        return null;
    }

    private static bool TryParseFrame(ReadOnlySpan<byte> input, out RecordType type, out ReadOnlySpan<byte> data, out int frameBytes)
    {
        type = default;
        data = [];
        frameBytes = 0;
        if (!FrameHeader.TryParse(input, out var header) || header.RecordBytes == 0 ||
            header.FrameBytes > input.Length ||
            !RecordLayout.TryParse(input.Slice(FrameHeader.Bytes, header.RecordBytes), out var layout) ||
            layout.Bytes != header.RecordBytes)
        {
            return false;
        }

        type = layout.Type;
        data = input.Slice(FrameHeader.Bytes, header.RecordBytes)[layout.DataStart..];
        frameBytes = (int)header.FrameBytes;
        return true;
    }

    /// <summary>Returns the phase after a record of this type, or null if the record starts another write.</summary>
    private static WritePhase? Next(WritePhase phase, RecordType type) => (phase, type) switch
    {
        (WritePhase.Commits, RecordType.State) => WritePhase.Commits,
        (WritePhase.Commits or WritePhase.Entries, RecordType.Entry) => WritePhase.Entries,
        (WritePhase.Commits, RecordType.SnapshotMarker) => WritePhase.Complete,
        (WritePhase.Entries, RecordType.State) => WritePhase.Complete,
        _ => null,
    };
}
