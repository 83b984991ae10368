namespace Netcd.Disk.Segments;

/// <summary>Tracks a lower bound for the offset of a segment's last save, from the record types.</summary>
/// <remarks>
/// Each save is synced before the next one starts, except for states that only advance the commit index. So one failed fsync leaves
/// such states, followed by either one batch of entries with its state or one snapshot marker.
/// </remarks>
internal sealed class LastSaveTracker
{
    private RecordType _previous = RecordType.Crc;
    private long _statesOffset;

    public long Offset { get; private set; }

    public void Add(RecordType type, long offset)
    {
        if (type == RecordType.State)
        {
            _statesOffset = _previous == RecordType.State ? _statesOffset : offset;
        }
        else if (type != RecordType.Entry || _previous != RecordType.Entry)
        {
            Offset = _previous == RecordType.State ? _statesOffset : offset;
        }

        _previous = type;
    }
}
