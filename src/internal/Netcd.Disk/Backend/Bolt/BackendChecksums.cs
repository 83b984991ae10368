using System.Buffers;
using System.Buffers.Binary;
using Netcd.Disk.Files;
using Netcd.Wire;

namespace Netcd.Disk.Backend.Bolt;

/// <summary>
/// The CRC-32C checksums that netcd appends after the last page of a file that it writes as a whole. bbolt ignores them, and the first
/// commit overwrites them. From then on each node has its <see cref="NodeChecksum"/>.
/// </summary>
internal static class BackendChecksums
{
    /// <summary>The size of the block that each checksum covers.</summary>
    public const int BlockBytes = 64 * 1024;

    private const ulong Magic = 0x736d_7573_6463_746e; // "ntcdsums"
    private const int HeaderBytes = sizeof(ulong) + sizeof(uint); // The magic number, then the checksum of the checksums.
    private const int BlocksPerRead = 16;

    /// <summary>Writes the checksums, padded to a page boundary.</summary>
    public static void Write(IBufferWriter<byte> output, IReadOnlyList<uint> checksums)
    {
        var bytes = BytesFor(checksums.Count);
        var target = output.GetSpan(bytes)[..bytes];
        target.Clear();
        for (var i = 0; i < checksums.Count; i++)
        {
            BinaryPrimitives.WriteUInt32LittleEndian(target[(HeaderBytes + (i * sizeof(uint)))..], checksums[i]);
        }

        BinaryPrimitives.WriteUInt64LittleEndian(target, Magic);
        BinaryPrimitives.WriteUInt32LittleEndian(target[sizeof(ulong)..], Crc32C.Update(0, target[HeaderBytes..]));
        output.Advance(bytes);
    }

    /// <summary>Verifies a new file against its checksums. Of any other it verifies the root, and the rest when that is read.</summary>
    /// <exception cref="DataDirectoryException">The file is truncated or corrupt.</exception>
    public static void Verify(BoltReader reader) => Verify(reader, from: 0);

    /// <summary>Verifies only the root, which is the last node of a new file. It vouches for the others.</summary>
    /// <exception cref="DataDirectoryException">The file is truncated or corrupt.</exception>
    public static void VerifyRoot(BoltReader reader) => Verify(reader, from: reader.Root.Offset / BlockBytes * BlockBytes);

    public static DataDirectoryException Mismatch(IFile file, long start, long end) =>
        Corrupt(file, start, $"is damaged between byte {start} and byte {end}: the checksum does not match");

    /// <summary>The node is intact, but is not the one that was written last to its place.</summary>
    public static DataDirectoryException Stale(IFile file, long start, long end) => Corrupt(
        file, start, $"is damaged between byte {start} and byte {end}: the page is not the one that was written there");

    /// <summary>Returns the size of the checksums that follow pages of this size.</summary>
    public static int BytesAfter(long pageBytes) => BytesFor((int)((pageBytes + BlockBytes - 1) / BlockBytes));

    /// <summary>Truncates the checksums before the file is modified.</summary>
    public static void Remove(IFile file, BoltReader reader)
    {
        if (reader.IsUnmodified && file.Length > reader.EndOffset)
        {
            file.SetLength(reader.EndOffset);
        }
    }

    private static void Verify(BoltReader reader, long from)
    {
        var file = reader.File;
        if (!reader.IsUnmodified || file.Length == reader.EndOffset)
        {
            new BoltTreeWalker(reader, static (_, _) => { }).Read(reader.Root);
            return;
        }

        if (file.Length < reader.EndOffset)
        {
            throw Corrupt(file, file.Length, $"ends at byte {file.Length} of {reader.EndOffset}");
        }

        var checksums = ReadChecksums(file, reader.EndOffset);
        var buffer = new byte[(int)Math.Min(BlocksPerRead * BlockBytes, reader.EndOffset)];
        for (var offset = from; offset < reader.EndOffset; offset += buffer.Length)
        {
            var read = buffer.AsSpan(0, file.Read(offset, buffer.AsSpan(0, (int)Math.Min(buffer.Length, reader.EndOffset - offset))));
            for (var start = 0; start < read.Length; start += BlockBytes)
            {
                var block = read[start..Math.Min(start + BlockBytes, read.Length)];
                var position = offset + start;
                if (Crc32C.Update(0, block) != BinaryPrimitives.ReadUInt32LittleEndian(
                    checksums.AsSpan((int)(position / BlockBytes) * sizeof(uint))))
                {
                    throw Mismatch(file, position, position + block.Length);
                }
            }
        }
    }

    private static byte[] ReadChecksums(IFile file, long offset)
    {
        var stored = new byte[BytesAfter(offset)];
        var count = file.Read(offset, stored);
        var sums = stored[HeaderBytes..];
        return count == stored.Length && BinaryPrimitives.ReadUInt64LittleEndian(stored) == Magic
            && BinaryPrimitives.ReadUInt32LittleEndian(stored.AsSpan(sizeof(ulong))) == Crc32C.Update(0, sums)
            ? sums
            : throw Corrupt(
                file, offset, $"is damaged between byte {offset} and byte {offset + stored.Length}: its checksums are not whole");
    }

    private static int BytesFor(int count) =>
        (HeaderBytes + (count * sizeof(uint)) + BoltLayout.PageBytes - 1) / BoltLayout.PageBytes * BoltLayout.PageBytes;

    private static DataDirectoryException Corrupt(IFile file, long offset, string problem) => DataDirectoryException.BackendDamaged(
        file.Path, offset, problem,
        "Check the device. Without a sound peer, run \"netcdctl recover\". If there never were v3 keys, moving the file away is enough.");
}
