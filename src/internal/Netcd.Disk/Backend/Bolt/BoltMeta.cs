using System.Buffers.Binary;

namespace Netcd.Disk.Backend.Bolt;

/// <summary>A meta page of a bbolt file: the root of one commit.</summary>
/// <param name="PageBytes">The page size.</param>
/// <param name="RootPage">The page of the tree of buckets.</param>
/// <param name="Pages">The number of pages, used or free.</param>
/// <param name="Transaction">The ID of the commit. It is written to the meta page of that parity.</param>
internal sealed record BoltMeta(int PageBytes, ulong RootPage, ulong Pages, ulong Transaction)
{
    /// <summary>What is read and written of the page: less than a sector.</summary>
    public const int Bytes = BoltLayout.PageHeaderBytes + ChecksummedBytes + sizeof(ulong) + SignatureBytes;

    /// <summary>The transaction ID in the newer meta page of a file that is written whole. Each commit increments it.</summary>
    public const ulong NewFileTransaction = 1;

    private const uint Magic = 0xED0CDAED;
    private const uint Version = 2;
    private const int ChecksummedBytes = 56;
    private const int SignatureBytes = 8;

    /// <summary>The page of the freelist. By default there is none, as with etcd, and a reader finds the free pages itself.</summary>
    public ulong FreelistPage { get; init; } = ulong.MaxValue;

    /// <summary>Whether netcd's signature follows the fields. bbolt clears it with the rest of the page.</summary>
    public bool IsSigned { get; init; }

    public long Offset => (long)(Transaction % 2) * PageBytes;

    private static ReadOnlySpan<byte> Signature => "netcd\0\0\0"u8;

    /// <summary>Returns null if the bytes are not a whole meta page.</summary>
    public static BoltMeta? Read(ReadOnlySpan<byte> page, string path)
    {
        var meta = page[BoltLayout.PageHeaderBytes..];
        var pageBytes = BinaryPrimitives.ReadUInt32LittleEndian(meta[8..]);
        if (BinaryPrimitives.ReadUInt32LittleEndian(meta) != Magic || pageBytes is < BoltLayout.PageBytesMin or > BoltLayout.PageBytesMax
            || BinaryPrimitives.ReadUInt64LittleEndian(meta[ChecksummedBytes..]) != BoltLayout.Checksum(meta[..ChecksummedBytes]))
        {
            return null;
        }

        return BinaryPrimitives.ReadUInt32LittleEndian(meta[4..]) is not Version and var version
            ? throw new UnknownFormatException(path, $"it is a bbolt file of version {version}")
            : new BoltMeta(
                (int)pageBytes, BinaryPrimitives.ReadUInt64LittleEndian(meta[16..]), BinaryPrimitives.ReadUInt64LittleEndian(meta[40..]),
                BinaryPrimitives.ReadUInt64LittleEndian(meta[48..]))
            {
                IsSigned = page[(Bytes - SignatureBytes)..Bytes].SequenceEqual(Signature),
            };
    }

    public byte[] Encode()
    {
        var page = new byte[Bytes];
        BoltLayout.WritePageHeader(page, Transaction % 2, BoltLayout.MetaFlag, count: 0, overflow: 0);
        var meta = page.AsSpan(BoltLayout.PageHeaderBytes);
        BinaryPrimitives.WriteUInt32LittleEndian(meta, Magic);
        BinaryPrimitives.WriteUInt32LittleEndian(meta[4..], Version);
        BinaryPrimitives.WriteUInt32LittleEndian(meta[8..], (uint)PageBytes);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[16..], RootPage);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[32..], FreelistPage);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[40..], Pages);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[48..], Transaction);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[ChecksummedBytes..], BoltLayout.Checksum(meta[..ChecksummedBytes]));
        (IsSigned ? Signature : []).CopyTo(page.AsSpan(Bytes - SignatureBytes));
        return page;
    }
}
