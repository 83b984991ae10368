using Netcd.Raft.Log;
using Netcd.Wire;

namespace Netcd.Disk.Segments;

/// <summary>Checks that a record's data matches its type, because the CRC covers the data but not the type.</summary>
internal static class RecordValidator
{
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

        return !Enum.IsDefined(type) ? $"record type {(int)type} is unknown"
            : HasFields(type, data) ? null
            : $"the data is not that of a record of type {type}";
    }

    /// <summary>Whether the data fits any known type. If it does not, no damage to the type explains the record.</summary>
    public static bool IsKnown(ReadOnlySpan<byte> data)
    {
        foreach (var type in Enum.GetValues<RecordType>())
        {
            if (HasFields(type, data))
            {
                return true;
            }
        }

        return false;
    }

    private static bool HasFields(RecordType type, ReadOnlySpan<byte> data) => (type, ShapeOf(data)) switch
    {
        (RecordType.Crc, _) => data.IsEmpty,
        (RecordType.Metadata, { First: 1, Last: 2 }) => true,
        (RecordType.SnapshotMarker, { First: 1, Last: 2 } or { First: 1, Last: 3, EndsWithBytes: true }) => true, // 3.5 adds the members.

        // A state's first field is its term, which is never 0. That of an entry without data is its type, 0.
        (RecordType.State, { First: 1, Last: 3, FirstValue: not 0, EndsWithBytes: false }) => true,
        (RecordType.Entry, { First: 1, Last: 3, FirstValue: 0, EndsWithBytes: false }) => true,
        (RecordType.Entry, { First: 1, Last: 4, FirstValue: <= (ulong)EntryType.ConfChange, EndsWithBytes: true }) => true,

        // etcd 3.7 leaves out the type of a normal entry.
        (RecordType.Entry, { First: 2, Last: 3, EndsWithBytes: false } or { First: 2, Last: 4, EndsWithBytes: true }) => true,
        _ => false,
    };

    /// <summary>Returns null unless the fields have consecutive numbers, and all but the last hold a varint.</summary>
    private static Shape? ShapeOf(ReadOnlySpan<byte> data)
    {
        const int BytesWireType = 2;
        Shape? shape = null;
        for (var position = 0; position < data.Length;)
        {
            var (field, wireType) = (data[position] >> 3, data[position++] & 7);
            var isBytes = wireType == BytesWireType;
            if ((wireType != 0 && !isBytes) || (shape is { } before && field != before.Last + 1)
                || !ProtoReader.TryReadVarint(data, ref position, out var value) || (isBytes && value != (ulong)(data.Length - position)))
            {
                return null;
            }

            shape = new Shape(shape?.First ?? field, field, shape?.FirstValue ?? value, isBytes);
            position = isBytes ? data.Length : position;
        }

        return shape;
    }

    /// <summary>The numbers of the first and the last field, the value of the first, and whether the last holds bytes.</summary>
    private readonly record struct Shape(int First, int Last, ulong FirstValue, bool EndsWithBytes);
}
