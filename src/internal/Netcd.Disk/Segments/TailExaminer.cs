using Netcd.Disk.Files;
using Netcd.Wire;

namespace Netcd.Disk.Segments;

/// <summary>Distinguishes a torn write from corruption of acknowledged records.</summary>
/// <remarks>
/// A disk writes whole sectors, and an unwritten sector reads as zeros or lies past the end of the file. So a torn write lacks whole
/// sectors, and anything else is corruption. Also, records that were written after the bad one was synced prove that it was once
/// intact.
/// </remarks>
internal sealed class TailExaminer
{
    private const int SectorBytes = 512;
    private const int ChunkBytes = 1024 * 1024;

    private readonly IFile _file;
    private readonly long _offset;
    private readonly int _bytes; // The tail extends to one zero sector past the last non-zero byte.

    private TailExaminer(IFile file, long offset, int bytes) => (_file, _offset, _bytes) = (file, offset, bytes);

    /// <summary>Classifies what follows the offset at which <paramref name="reader"/> stopped.</summary>
    public static (TailVerdict Verdict, string Problem) Examine(IFile file, SegmentReader reader, bool hasMarks) =>
        Of(file, reader)?.Classify(reader, hasMarks) ?? (TailVerdict.Clean, "");

    /// <summary>
    /// Reconstructs the header of an intact record whose part of a sector reads as zeros, as after an unwritten sector or corruption.
    /// The record itself shows what the header was. Returns null if there is no such record.
    /// </summary>
    public static FrameHeader? FindLostHeader(IFile file, SegmentReader reader)
    {
        var lostBytes = SectorBytes - (int)(reader.Offset % SectorBytes);
        return lostBytes <= FrameHeader.Bytes ? Of(file, reader)?.FindLostHeader(reader.Crc, lostBytes) : null;
    }

    private static TailExaminer? Of(IFile file, SegmentReader reader)
    {
        var end = FindLastNonZero(file, reader.Offset);
        if (end == reader.Offset)
        {
            return null;
        }

        // Read past the last non-zero sector, to distinguish a missing sector from a missing end.
        var tailEnd = Math.Min(file.Length, (end + (2 * SectorBytes)) / SectorBytes * SectorBytes);
        return new TailExaminer(file, reader.Offset, (int)Math.Min(tailEnd - reader.Offset, int.MaxValue));
    }

    /// <summary>Returns the offset after the last non-zero byte, but at least <paramref name="start"/>.</summary>
    public static long FindLastNonZero(IFile file, long start)
    {
        var buffer = new byte[(int)Math.Min(ChunkBytes, Math.Max(1, file.Length - start))];
        var last = start;
        for (var offset = start; ;)
        {
            var count = file.Read(offset, buffer);
            if (count == 0)
            {
                return last;
            }

            var index = buffer.AsSpan(0, count).LastIndexOfAnyExcept((byte)0);
            last = index < 0 ? last : offset + index + 1;
            offset += count;
        }
    }

    private (TailVerdict Verdict, string Problem) Classify(SegmentReader reader, bool hasMarks)
    {
        if (FindIntactRecord(reader.Crc) is { } recordBytes)
        {
            var field = Convert.ToHexStringLower(Read(0, FrameHeader.Bytes));
            return (TailVerdict.Damaged, $"the length field is {field}, but a whole record of {recordBytes} bytes follows");
        }

        var problem = reader.Problem ?? "the length field is zero, but other bytes follow";
        if (LaterWriteScanner.Find(new FrameScanner(_file, _offset + 1, _offset + _bytes), hasMarks) is { } later)
        {
            return (TailVerdict.Damaged, $"{problem}, and records that were written later follow at byte {later}");
        }

        return (HasMissingSector() ? TailVerdict.Torn : TailVerdict.Damaged, problem);
    }

    /// <summary>Returns the length of the record at this offset, if its fields and CRC prove it intact.</summary>
    private int? FindIntactRecord(uint? crc)
    {
        if (_bytes <= FrameHeader.Bytes ||
            !RecordLayout.TryParse(Read(FrameHeader.Bytes, RecordLayout.HeadBytesMax), _bytes - FrameHeader.Bytes, out var layout))
        {
            return null;
        }

        var data = Read(FrameHeader.Bytes + layout.DataStart, layout.Bytes - layout.DataStart);
        return layout.Crc == Crc32C.Update(crc ?? 0, data) ? layout.Bytes : null;
    }

    private FrameHeader? FindLostHeader(uint? crc, int lostBytes)
    {
        if (!IsZeroSector(start: lostBytes - SectorBytes) || FindIntactRecord(crc) is not { } recordBytes)
        {
            return null;
        }

        var header = new FrameHeader(recordBytes, PaddingBytes: 0); // As netcd writes it.
        Span<byte> field = stackalloc byte[FrameHeader.Bytes];
        header.WriteTo(field);
        return field[lostBytes..].SequenceEqual(Read(lostBytes, FrameHeader.Bytes - lostBytes)) ? header : null;
    }

    private bool HasMissingSector()
    {
        if (_bytes < FrameHeader.Bytes)
        {
            return true;
        }

        var isHeader = FrameHeader.TryParse(Read(0, FrameHeader.Bytes), out var header);
        if (isHeader && header.FrameBytes > _bytes)
        {
            return true; // The rest of the frame is past the end of the file, or in the zeros after the tail.
        }

        var frameBytes = isHeader ? header.FrameBytes : FrameHeader.Bytes;
        for (var start = -(int)(_offset % SectorBytes); start < frameBytes; start += SectorBytes)
        {
            if (IsZeroSector(start))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns whether the sector at <paramref name="start"/> is all zeros, ignoring any part before the tail.</summary>
    private bool IsZeroSector(int start)
    {
        var from = Math.Max(0, start);
        return !Read(from, start + SectorBytes - from).AsSpan().ContainsAnyExcept((byte)0);
    }

    /// <summary>Returns bytes of the tail, fewer at its end. A whole tail may be as large as a segment.</summary>
    private byte[] Read(int start, int bytesMax)
    {
        var bytes = new byte[Math.Min(bytesMax, _bytes - start)];
        var count = _file.Read(_offset + start, bytes);
        Invariant.Holds(count == bytes.Length);
        return bytes;
    }
}
