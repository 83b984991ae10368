namespace Netcd.Disk.Segments;

/// <summary>Tracks a lower bound for the offset from which a segment may be unsynced.</summary>
/// <remarks>
/// A sync mark proves that the one before it is synced. Without marks, each save is synced before the next one starts, except for states
/// that only advance the commit index. So one failed fsync leaves such states, followed by either one batch of entries with its state or
/// one snapshot marker.
/// </remarks>
internal sealed class LastSaveTracker
{
    private RecordType _previous = RecordType.Crc;
    private byte[] _previousState = [];
    private long _statesOffset;
    private long? _markOffset;

    public long Offset { get; private set; }

    /// <summary>Whether the writer of the last records uses sync marks, so that its writes may overlap its syncs.</summary>
    public bool HasMarks => _markOffset is not null;

    /// <summary>Adds the record that the reader is at.</summary>
    public void Add(SegmentReader reader)
    {
        var (type, offset) = (reader.Type, reader.FrameOffset);
        if (reader.EndsPadded == true)
        {
            _markOffset = null; // An etcd has taken over.
        }

        if (type == RecordType.State)
        {
            AddState(reader.Data, offset);
        }
        else if (!HasMarks && (type != RecordType.Entry || _previous != RecordType.Entry))
        {
            Offset = _previous == RecordType.State ? _statesOffset : offset;
        }

        _previous = type;
    }

    private void AddState(ReadOnlySpan<byte> state, long offset)
    {
        if (_previous != RecordType.State)
        {
            _statesOffset = offset;
        }
        else if (state.SequenceEqual(_previousState))
        {
            Offset = _markOffset ?? Offset;
            _markOffset = offset;
        }

        _previousState = state.ToArray();
    }
}
