using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.Wire;

namespace Netcd.Disk.Snapshots;

/// <summary>A snapshot file whose checksum has been verified.</summary>
/// <param name="Path">The path of the file.</param>
/// <param name="Metadata">The snapshot's term, index and members.</param>
/// <param name="Dialect">The dialect that it was written in.</param>
/// <param name="DataOffset">The offset of the data.</param>
/// <param name="DataBytes">The length of the data.</param>
internal sealed record SnapshotFile(string Path, SnapshotMetadata Metadata, Dialect Dialect, long DataOffset, long DataBytes)
{
    private const int ChunkBytes = 1024 * 1024;
    private const int MetadataBytesMax = 1024 * 1024;
    private const int CrcField = 1;
    private const int SnapshotField = 2;

    /// <summary>Reads and verifies the file. Throws <see cref="SnapshotCorruptException"/> if it is invalid.</summary>
    public static SnapshotFile Open(IFileSystem fileSystem, string path)
    {
        using var file = fileSystem.Open(path, FileOpenMode.Read);
        var (content, crc) = FindContent(file);
        _ = Verify(file, content, crc).Count();
        return ReadContent(file, content);
    }

    /// <summary>Verifies a file a chunk at a time, and yields the size of each.</summary>
    /// <exception cref="SnapshotCorruptException">The file is invalid.</exception>
    public static IEnumerable<int> VerifyInSteps(IFile file)
    {
        var (content, crc) = FindContent(file);
        return Verify(file, content, crc);
    }

    /// <summary>Reads the data in chunks. Each is valid until the next one is read.</summary>
    public IEnumerable<ReadOnlyMemory<byte>> ReadData(IFileSystem fileSystem)
    {
        using var file = fileSystem.Open(Path, FileOpenMode.Read);
        var buffer = new byte[(int)Math.Min(ChunkBytes, Math.Max(1, DataBytes))];
        for (long done = 0; done < DataBytes;)
        {
            var count = file.Read(DataOffset + done, buffer.AsSpan(0, (int)Math.Min(buffer.Length, DataBytes - done)));
            if (count == 0)
            {
                throw new SnapshotCorruptException(Path, DataOffset + done, "the file became shorter while it was read");
            }

            yield return buffer.AsMemory(0, count);
            done += count;
        }
    }

    private static (ProtoFileField Content, uint Crc) FindContent(IFile file)
    {
        uint? crc = null;
        ProtoFileField? snapshot = null;
        for (var offset = 0L; offset < file.Length;)
        {
            var field = ProtoFileField.Read(file, offset, file.Length);
            crc = field.Number == CrcField ? (uint)field.Value : crc;
            snapshot = field.Number == SnapshotField ? field : snapshot;
            offset = field.End;
        }

        if (crc is not { } expected || snapshot is not { } content || content.Bytes == 0)
        {
            throw new SnapshotCorruptException(file.Path, offset: 0, "the checksum or the content is missing");
        }

        return (content, expected);
    }

    private static IEnumerable<int> Verify(IFile file, ProtoFileField content, uint expected)
    {
        var buffer = new byte[(int)Math.Min(ChunkBytes, content.Bytes)];
        uint actual = 0;
        for (var offset = content.Start; offset < content.End;)
        {
            var count = file.Read(offset, buffer.AsSpan(0, (int)Math.Min(buffer.Length, content.End - offset)));
            if (count == 0)
            {
                throw new SnapshotCorruptException(file.Path, offset, "the file ends too early");
            }

            actual = Crc32C.Update(actual, buffer.AsSpan(0, count));
            offset += count;
            yield return count;
        }

        if (actual != expected)
        {
            throw new SnapshotCorruptException(file.Path, content.Start, $"the checksum is {actual:x8}, expected {expected:x8}");
        }
    }

    private static SnapshotFile ReadContent(IFile file, ProtoFileField content)
    {
        long dataOffset = content.Start, dataBytes = 0;
        (SnapshotMetadata Content, Dialect Dialect)? metadata = null;
        for (var offset = content.Start; offset < content.End;)
        {
            var field = ProtoFileField.Read(file, offset, content.End);
            if (field.Number == 1)
            {
                (dataOffset, dataBytes) = (field.Start, field.Bytes);
            }
            else if (field.Number == 2)
            {
                metadata = ReadMetadata(file, field);
            }

            offset = field.End;
        }

        return metadata is { } found
            ? new SnapshotFile(file.Path, found.Content, found.Dialect, dataOffset, dataBytes)
            : throw new SnapshotCorruptException(file.Path, content.Start, "the metadata is missing");
    }

    private static (SnapshotMetadata Content, Dialect Dialect) ReadMetadata(IFile file, ProtoFileField field)
    {
        if (field.Bytes > MetadataBytesMax)
        {
            throw new SnapshotCorruptException(file.Path, field.Start, $"metadata of {field.Bytes} bytes");
        }

        var bytes = new byte[field.Bytes];
        file.Read(field.Start, bytes);
        try
        {
            return (SnapshotMetadataCodec.Decode(bytes), SnapshotMetadataCodec.DetectDialect(bytes));
        }
        catch (WireFormatException malformed)
        {
            throw new SnapshotCorruptException(file.Path, field.Start, $"malformed metadata: {malformed.Message}");
        }
    }
}
