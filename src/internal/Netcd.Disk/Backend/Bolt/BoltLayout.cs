using System.Buffers.Binary;

namespace Netcd.Disk.Backend.Bolt;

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

    private const ulong FnvOffset = 14695981039346656037;
    private const ulong FnvPrime = 1099511628211;

    /// <summary>Returns the offset of an element in its node.</summary>
    public static int StartOf(int element) => PageHeaderBytes + (element * ElementBytes);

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
