using System.Buffers;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.Wire;

namespace Netcd.Disk.Snapshots;

/// <summary>Writes a snapshot file in one pass, although the lengths and the checksum precede the data.</summary>
/// <remarks>
/// The header has a fixed size because its varints are padded to full width, which every protobuf reader accepts. It is written last.
/// The checksum covers part of the header, so it is combined from the CRCs of the parts.
/// </remarks>
internal sealed class SnapshotEncoder(IFile file, Dialect dialect)
{
    private const int CrcFieldBytes = 1 + 5;
    private const int LengthFieldBytes = 1 + WideVarintBytes;
    private const int WideVarintBytes = 8; // 56 bits, enough for any file.
    private const int HeaderBytes = CrcFieldBytes + LengthFieldBytes + LengthFieldBytes;

    private const byte CrcTag = 0x08;
    private const byte SnapshotTag = 0x12;
    private const byte DataTag = 0x0a;
    private const int MetadataField = 2;

    private readonly FileBufferWriter _data = new(file, HeaderBytes) { HasCrc = true };

    /// <summary>Receives the data.</summary>
    public IBufferWriter<byte> Data => _data;

    /// <summary>The offset of the data in the file.</summary>
    public static long DataOffset => HeaderBytes;

    /// <summary>The length of the data. Valid only after <see cref="Finish"/>.</summary>
    public long DataBytes => _data.Bytes;

    /// <summary>The time spent on writes and fsyncs of the data.</summary>
    public TimeSpan DiskTime => _data.DiskTime;

    /// <summary>Completes and syncs the file, and returns its length.</summary>
    public long Finish(SnapshotMetadata metadata)
    {
        _data.Flush();
        var trailer = new ArrayBufferWriter<byte>();
        var encoded = new ArrayBufferWriter<byte>();
        SnapshotMetadataCodec.Encode(encoded, metadata, dialect);
        new ProtoWriter(trailer).Bytes(MetadataField, encoded.WrittenSpan);
        file.Write(HeaderBytes + _data.Bytes, trailer.WrittenSpan);

        Span<byte> header = stackalloc byte[HeaderBytes];
        var inner = header[(CrcFieldBytes + LengthFieldBytes)..];
        PutPaddedVarint(inner, DataTag, (ulong)_data.Bytes);
        var crc = Crc32C.Update(crc: 0, inner);
        crc = Crc32C.Combine(crc, _data.Crc, _data.Bytes);
        crc = Crc32C.Update(crc, trailer.WrittenSpan);

        PutPaddedVarint(header[..CrcFieldBytes], CrcTag, crc);
        var snapshotBytes = LengthFieldBytes + _data.Bytes + trailer.WrittenCount;
        PutPaddedVarint(header.Slice(CrcFieldBytes, LengthFieldBytes), SnapshotTag, (ulong)snapshotBytes);
        file.Write(offset: 0, header);
        file.Sync();
        return HeaderBytes + _data.Bytes + trailer.WrittenCount;
    }

    /// <summary>Fills the span with the tag and a varint padded to the remaining width.</summary>
    private static void PutPaddedVarint(Span<byte> field, byte tag, ulong value)
    {
        field[0] = tag;
        for (var i = 1; i < field.Length; i++, value >>= 7)
        {
            field[i] = (byte)((value & 0x7F) | (i < field.Length - 1 ? 0x80u : 0u));
        }
    }
}
