using System.Buffers;
using Netcd.Mvcc.Records;
using Netcd.Wire;

namespace Netcd.Mvcc.Values;

/// <summary>A CRC-32C for each block of a record that was verified whole, so that its parts can be read alone. Immutable.</summary>
internal sealed class BlockChecksums
{
    /// <summary>A quarter of the smallest slice. The checksums then take 4 KiB for each MiB.</summary>
    private const int BlockBytes = 1024;

    private readonly uint[] _checksums;

    public BlockChecksums(ReadOnlySpan<byte> stored)
    {
        _checksums = new uint[CountBlocks(stored.Length)];
        for (var block = 0; block < _checksums.Length; block++)
        {
            _checksums[block] = ChecksumOf(stored, block);
        }
    }

    /// <summary>Copies a part of the record. Returns false if its blocks cannot be read now, or are not what they were.</summary>
    public bool TryCopy(KeyRecord record, int start, Span<byte> part, bool mayBlock)
    {
        var (first, end) = (start / BlockBytes, CountBlocks(start + part.Length));
        var bytes = Math.Min(end * BlockBytes, record.StoredBytes) - (first * BlockBytes);
        var buffer = ArrayPool<byte>.Shared.Rent(bytes);
        var blocks = buffer.AsSpan(0, bytes);
        var isIntact = record.TryCopyUnverified(first * BlockBytes, blocks, mayBlock);
        for (var block = first; isIntact && block < end; block++)
        {
            isIntact = ChecksumOf(blocks, block - first) == _checksums[block];
        }

        if (isIntact)
        {
            blocks.Slice(start % BlockBytes, part.Length).CopyTo(part);
        }

        ArrayPool<byte>.Shared.Return(buffer);
        return isIntact;
    }

    private static int CountBlocks(int bytes) => (bytes + BlockBytes - 1) / BlockBytes;

    private static uint ChecksumOf(ReadOnlySpan<byte> blocks, int block) =>
        Crc32C.Update(crc: 0, blocks[(block * BlockBytes)..Math.Min((block + 1) * BlockBytes, blocks.Length)]);
}
