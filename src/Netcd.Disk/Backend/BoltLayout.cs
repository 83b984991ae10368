using System.Buffers.Binary;

namespace Netcd.Disk.Backend;

/// <summary>The numbers of a bbolt file, little-endian all.</summary>
internal static class BoltLayout
{
    public const uint Magic = 0xED0CDAED;
    public const uint Version = 2;

    /// <summary>Of the files that netcd writes; others may have larger ones.</summary>
    public const int PageBytes = 4096;

    /// <summary>Two for the meta pages, one for the list of free ones.</summary>
    public const int HeadPages = 3;

    public const int PageHeaderBytes = 16;
    public const int ElementBytes = 16;
    public const int BucketHeaderBytes = 16;
    public const int MetaSummedBytes = 56;
    public const int MetaBytes = MetaSummedBytes + sizeof(ulong);

    public const ushort BranchFlag = 0x01;
    public const ushort LeafFlag = 0x02;
    public const ushort MetaFlag = 0x04;
    public const ushort FreelistFlag = 0x10;
    public const uint BucketFlag = 1;

    public const string MetaBucket = "meta";
    public const string KeyBucket = "key";
    public const string ConsistentIndexKey = "consistent_index";
    public const string CompactionKey = "scheduledCompactRev";

    /// <summary>
    /// In a file with v3 keys that netcd wrote: the consistent index once more. Other programs that write to the file
    /// move that one alone.
    /// </summary>
    public const string CheckpointKey = "netcd_checkpoint";

    /// <summary>What members may not lose one by one: with it, they decide in the same way what a request does.</summary>
    public static readonly string[] V3Buckets = [KeyBucket, "lease", "alarm"];

    public static readonly string[] UsersAndRoles = ["authRoles", "authUsers"];

    private const ulong FnvOffset = 14695981039346656037;
    private const ulong FnvPrime = 1099511628211;

    public static void WritePageHeader(Span<byte> target, ulong page, ushort flags, int count, int overflow)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(target, page);
        BinaryPrimitives.WriteUInt16LittleEndian(target[8..], flags);
        BinaryPrimitives.WriteUInt16LittleEndian(target[10..], (ushort)count);
        BinaryPrimitives.WriteUInt32LittleEndian(target[12..], (uint)overflow);
    }

    /// <summary>FNV-1a, 64 bits.</summary>
    public static ulong Checksum(ReadOnlySpan<byte> data)
    {
        var sum = FnvOffset;
        foreach (var next in data)
        {
            sum = unchecked((sum ^ next) * FnvPrime);
        }

        return sum;
    }
}
