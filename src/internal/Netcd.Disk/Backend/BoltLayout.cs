using System.Buffers.Binary;
using System.Text;

namespace Netcd.Disk.Backend;

/// <summary>The constants of the bbolt file format. All integers are little-endian.</summary>
internal static class BoltLayout
{
    /// <summary>The page size of the files that netcd creates. Other files may have larger pages.</summary>
    public const int PageBytes = 4096;
    public const int PageBytesMin = 512;
    public const int PageBytesMax = 64 * 1024;

    /// <summary>Two meta pages and one freelist page.</summary>
    public const int HeaderPages = 3;

    public const int PageHeaderBytes = 16;
    public const int ElementBytes = 16;
    public const int BucketHeaderBytes = 16;

    public const ushort BranchFlag = 0x01;
    public const ushort LeafFlag = 0x02;
    public const ushort MetaFlag = 0x04;
    public const ushort FreelistFlag = 0x10;
    public const uint BucketFlag = 1;

    public const string MetaBucket = "meta";
    public const string KeyBucket = "key";
    public const string ConsistentIndexKey = "consistent_index";
    public const string CompactionKey = "scheduledCompactRev";
    public const string FinishedCompactionKey = "finishedCompactRev";
    public const string StorageVersionKey = "storageVersion";
    public const string ClusterVersionKey = "clusterVersion";

    /// <summary>
    /// The checkpoint marker: a copy of the consistent index in a file with v3 keys that netcd wrote. Other programs advance only the
    /// original, so a mismatch shows that they have modified the file.
    /// </summary>
    public const string CheckpointKey = "netcd_checkpoint";

    /// <summary>The replicated v3 state. No member may lose it on its own, or members would apply requests differently.</summary>
    public static readonly string[] V3Buckets = [KeyBucket, "lease", "alarm"];

    public static readonly string[] UsersAndRoles = ["authRoles", "authUsers"];

    private const ulong FnvOffset = 14695981039346656037;
    private const ulong FnvPrime = 1099511628211;

    /// <summary>Returns the offset of an element in its node.</summary>
    public static int StartOf(int element) => PageHeaderBytes + (element * ElementBytes);

    public static bool IsKey(ReadOnlySpan<byte> key, string name) => Ascii.Equals(key, name);

    public static void WritePageHeader(Span<byte> target, ulong page, ushort flags, int count, int overflow)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(target, page);
        BinaryPrimitives.WriteUInt16LittleEndian(target[8..], flags);
        BinaryPrimitives.WriteUInt16LittleEndian(target[10..], (ushort)count);
        BinaryPrimitives.WriteUInt32LittleEndian(target[12..], (uint)overflow);
    }

    /// <summary>Computes a 64-bit FNV-1a hash.</summary>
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
