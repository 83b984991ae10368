using Netcd.Disk.Segments;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.Wire;

namespace Netcd.Disk.Reading;

/// <summary>A record of the log and where it is. Of the others at most one is set; none for the sum at a segment's head.</summary>
/// <param name="File">The segment.</param>
/// <param name="Offset">Where the record begins in it, in bytes.</param>
public sealed record StoredRecord(string File, long Offset)
{
    /// <summary>The member and the cluster of the log.</summary>
    public WalMetadata? Identity { get; init; }

    public Entry? Entry { get; init; }

    public HardState? State { get; init; }

    /// <summary>The place of a snapshot.</summary>
    public EntryId? Snapshot { get; init; }

    /// <summary>Why there is no record that can be read.</summary>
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
