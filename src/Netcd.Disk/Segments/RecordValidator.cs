using Netcd.Wire;

namespace Netcd.Disk.Segments;

/// <summary>Checks that a record's data matches its type, because the CRC covers the data but not the type.</summary>
internal static class RecordValidator
{
    private const int MetadataFields = 2;
    private const int MarkerFieldsMax = MetadataFields + 1; // etcd 3.5 adds the members.
    private const int StateFields = 3;
    private const int EntryFieldsMax = 4;

    /// <param name="type">The type as written.</param>
    /// <param name="data">The record's data.</param>
    /// <param name="position">The zero-based position of the record in its segment.</param>
    /// <returns>A description of the mismatch; null if there is none.</returns>
    public static string? FindProblem(RecordType type, ReadOnlySpan<byte> data, int position)
    {
        var isValidPosition = position switch
        {
            0 => type == RecordType.Crc,
            1 => type == RecordType.Metadata,
            _ => type is not (RecordType.Crc or RecordType.Metadata),
        };
        if (!isValidPosition)
        {
            return $"record {position} of a segment cannot be of type {type}";
        }

        return HasFields(type, data) ? null : $"the data is not that of a record of type {type}";
    }

    private static bool HasFields(RecordType type, ReadOnlySpan<byte> data) => type switch
    {
        RecordType.Crc => data.IsEmpty,
        RecordType.Metadata => CountFields(data, out _) == MetadataFields,
        RecordType.SnapshotMarker => CountFields(data, out _) is MetadataFields or MarkerFieldsMax,
        // A state's first field is its term, which is never 0. That of an entry without data is its type, 0.
        RecordType.State => CountFields(data, out var term) == StateFields && term != 0,
        RecordType.Entry => CountFields(data, out var entryType) is var count &&
            (count == EntryFieldsMax || (count == EntryFieldsMax - 1 && entryType == 0)),
        _ => true, // Unknown types are reported elsewhere.
    };

    /// <summary>Counts the fields. Returns -1 unless they are numbered 1, 2, 3, ..., as every etcd writes them.</summary>
    private static int CountFields(ReadOnlySpan<byte> data, out ulong first)
    {
        first = 0;
        var count = 0;
        var reader = new ProtoReader(data);
        while (reader.Next())
        {
            if (reader.Field != ++count)
            {
                return -1;
            }

            if (count == 1)
            {
                first = reader.Varint();
            }
            else
            {
                reader.Skip();
            }
        }

        return count;
    }
}
