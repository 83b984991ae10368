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
    public static int? Find(ReadOnlySpan<byte> tail)
    {
        var phase = WritePhase.Commits;
        for (var offset = 0; offset < tail.Length - FrameHeader.Bytes;)
        {
            if (!TryParseFrame(tail[offset..], out var type, out var frameBytes))
            {
                offset++;
            }
            else if (Next(phase, type) is { } next)
            {
                phase = next;
                offset += frameBytes;
            }
            else
            {
                return offset;
            }
        }

        return null;
    }

    private static bool TryParseFrame(ReadOnlySpan<byte> input, out RecordType type, out int frameBytes)
    {
        type = default;
        frameBytes = 0;
        if (!FrameHeader.TryParse(input, out var header) || header.RecordBytes == 0 ||
            header.FrameBytes > input.Length ||
            !RecordLayout.TryParse(input.Slice(FrameHeader.Bytes, header.RecordBytes), out var layout) ||
            layout.Bytes != header.RecordBytes)
        {
            return false;
        }

        type = layout.Type;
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
