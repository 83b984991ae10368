using System.Buffers;
using Netcd.Disk.Files;
using Netcd.Wire;

namespace Netcd.Disk.Salvage;

/// <summary>Repairs a damaged record of <c>db</c> from the put that made it, if any segment still has that.</summary>
/// <remarks>A put begins with its key and value. Where one of them matches, the other is tried against the record's checksum.</remarks>
internal sealed class LoggedPuts(IFileSystem fileSystem, IReadOnlyList<string> segments)
{
    private const int KeyField = 1;
    private const int PutValueField = 2;
    private const int RecordValueField = 5;
    private const int WindowBytes = 1 << 20;

    /// <summary>Changes those records that it can repair, in place.</summary>
    public void RepairInPlace(IEnumerable<(byte[] Record, Func<byte[], bool> IsIntact)> damaged)
    {
        var left = damaged.ToList();
        foreach (var path in segments.Reverse().TakeWhile(_ => left.Count > 0))
        {
            using var file = fileSystem.Open(path, FileOpenMode.Observe);
            for (var start = 0L; start < file.Length && left.Count > 0; start += WindowBytes)
            {
                // A put is shorter than its record, so each is whole in the window in which it begins.
                var log = TolerantFile.ReadPart(file, start, WindowBytes + left.Max(static next => next.Record.Length));
                left.RemoveAll(next => TryRepairInPlace(next.Record, log, next.IsIntact));
            }
        }
    }

    private static bool TryRepairInPlace(byte[] record, ReadOnlySpan<byte> log, Func<byte[], bool> isIntact)
    {
        if (FindFields(record) is not var (key, value))
        {
            return false;
        }

        var buffer = new ArrayBufferWriter<byte>();
        var writer = new ProtoWriter(buffer);
        writer.Bytes(KeyField, record.AsSpan(key));
        var keyEnd = buffer.WrittenCount;
        var keyStart = keyEnd - record.AsSpan(key).Length;
        writer.Bytes(PutValueField, record.AsSpan(value));
        var put = buffer.WrittenSpan;
        var valueStart = put.Length - record.AsSpan(value).Length;
        return TryReplace(record, value, log, put[..valueStart], distance: valueStart, isIntact)
            || TryReplace(record, key, log, put[keyEnd..], distance: keyStart - keyEnd, isIntact);
    }

    /// <summary>Tries the bytes at a distance from each match of a pattern as a field of the record.</summary>
    private static bool TryReplace(
        byte[] record, Range field, ReadOnlySpan<byte> log, ReadOnlySpan<byte> pattern, int distance, Func<byte[], bool> isIntact)
    {
        var candidate = record.ToArray();
        var target = candidate.AsSpan(field);
        for (var from = 0; log[from..].IndexOf(pattern) is >= 0 and var found; from += found + 1)
        {
            var start = from + found + distance;
            if (start >= 0 && start + target.Length <= log.Length)
            {
                log.Slice(start, target.Length).CopyTo(target);
                if (isIntact(candidate))
                {
                    candidate.CopyTo(record, 0);
                    return true;
                }
            }
        }

        return false;
    }

    /// <summary>Returns null if the bytes are no <c>mvccpb.KeyValue</c> with a value.</summary>
    private static (Range Key, Range Value)? FindFields(byte[] record)
    {
        try
        {
            Range? key = null;
            for (var reader = new ProtoReader(record); reader.Next();)
            {
                if (reader.Field == KeyField)
                {
                    key = reader.BytesRange();
                }
                else if (reader.Field == RecordValueField && key is not null)
                {
                    return (key.Value, reader.BytesRange());
                }
                else
                {
                    reader.Skip();
                }
            }
        }
        catch (WireFormatException)
        {
            // The damage is in a tag or a length.
        }

        return null;
    }
}
