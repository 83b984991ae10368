using Netcd.Disk.Segments;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.Wire;

namespace Netcd.Disk.Reading;

/// <summary>
/// A WAL record and its location. At most one of the other properties is set; none for the CRC record that starts a segment.
/// </summary>
/// <param name="File">The segment.</param>
/// <param name="Offset">The byte offset of the record in the segment.</param>
public sealed record StoredRecord(string File, long Offset)
{
    /// <summary>The member and cluster IDs of a metadata record.</summary>
    public WalMetadata? Identity { get; init; }

    public Entry? Entry { get; init; }

    public HardState? State { get; init; }

    /// <summary>The term and index of a snapshot marker.</summary>
    public EntryId? Snapshot { get; init; }

    /// <summary>Why no valid record could be read here.</summary>
    public string? Problem { get; init; }

    internal static StoredRecord Of(string file, SegmentReader reader)
    {
        var record = new StoredRecord(file, reader.FrameOffset);
        try
        {
            return reader.Type switch
            {
                RecordType.Metadata => record with { Identity = WalMetadataCodec.Decode(reader.Data) },
                RecordType.Entry => record with { Entry = EntryCodec.Decode(reader.Data) },
                RecordType.State => record with { State = HardStateCodec.Decode(reader.Data) },
                RecordType.SnapshotMarker => record with { Snapshot = SnapshotMarkerCodec.Decode(reader.Data) },
                RecordType.Crc => record,
                _ => record with { Problem = $"record type {(int)reader.Type} is unknown" },
            };
        }
        catch (WireFormatException malformed)
        {
            return record with { Problem = $"the {reader.Type} record is malformed: {malformed.Message}" };
        }
    }
}
