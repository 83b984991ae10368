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

    /// <summary>Whether each node of this commit has the sums of its children.</summary>
    public bool HasSums { get; init; }

    /// <summary>The sum of the root. A new file has none: its meta pages come first, and <see cref="BackendChecksums"/> last.</summary>
    public uint? RootSum { get; init; }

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

        var version = BinaryPrimitives.ReadUInt32LittleEndian(meta[4..]);
        if (version != Version)
        {
            throw new UnknownFormatException(path, $"it is a bbolt file of version {version}");
        }

        var transaction = BinaryPrimitives.ReadUInt64LittleEndian(meta[48..]);
        var hasSums = BinaryPrimitives.ReadUInt32LittleEndian(meta[28..]) == TagOf(transaction);
        return new BoltMeta(
            (int)pageBytes, BinaryPrimitives.ReadUInt64LittleEndian(meta[16..]), BinaryPrimitives.ReadUInt64LittleEndian(meta[40..]),
            transaction)
        {
            IsSigned = page[(Bytes - SignatureBytes)..Bytes].SequenceEqual(Signature),
            HasSums = hasSums,
            RootSum = hasSums && transaction > NewFileTransaction ? BinaryPrimitives.ReadUInt32LittleEndian(meta[24..]) : null,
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
        if (HasSums)
        {
            Invariant.Holds(RootSum is not null || Transaction <= NewFileTransaction);
            BinaryPrimitives.WriteUInt32LittleEndian(meta[24..], RootSum ?? 0);
            BinaryPrimitives.WriteUInt32LittleEndian(meta[28..], TagOf(Transaction));
        }

        BinaryPrimitives.WriteUInt64LittleEndian(meta[32..], FreelistPage);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[40..], Pages);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[48..], Transaction);
        BinaryPrimitives.WriteUInt64LittleEndian(meta[ChecksummedBytes..], BoltLayout.Checksum(meta[..ChecksummedBytes]));
        (IsSigned ? Signature : []).CopyTo(page.AsSpan(Bytes - SignatureBytes));
        return page;
    }

    /// <summary>Binds the root's sum to one commit. It lies in the root's unused sequence, which bbolt carries along.</summary>
    private static uint TagOf(ulong transaction) => unchecked((uint)transaction) | 0x8000_0000;
}
