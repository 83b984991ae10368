namespace Netcd.Disk.Segments;

/// <summary>The type of a WAL record. The values are those of etcd's walpb.</summary>
internal enum RecordType
{
    Metadata = 1,
    Entry = 2,
    State = 3,

    /// <summary>The running CRC at the start of a segment. Has no data.</summary>
    Crc = 4,

    /// <summary>Marks a log position at which a snapshot was or will be taken.</summary>
    SnapshotMarker = 5,
}
