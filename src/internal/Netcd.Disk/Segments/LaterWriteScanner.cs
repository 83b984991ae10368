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

    /// <summary>Returns the offset of the first record of a later write, or null if there is none.</summary>
    /// <param name="frames">Those after the start of the bad record.</param>
    /// <param name="hasMarks">Whether writes may have overlapped their syncs. Then only a second sync mark is proof.</param>
    public static long? Find(FrameScanner frames, bool hasMarks)
    {
        var phase = WritePhase.Commits;
        var markCount = 0;
        byte[] previousState = [];
        for (var previousEnd = 0L; frames.Next(); previousEnd = frames.End)
        {
            var state = frames.Record.Type == RecordType.State ? frames.DataHead.ToArray() : [];
            if (state is not [] && frames.Offset == previousEnd && state.AsSpan().SequenceEqual(previousState))
            {
                if (++markCount == 2)
                {
                    return frames.Offset;
                }
            }
            else if (!hasMarks)
            {
                if (Next(phase, frames.Record.Type) is not { } next)
                {
                    return frames.Offset;
                }

                phase = next;
            }

            previousState = state;
        }

        return null;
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
