using System.Buffers.Binary;
using Netcd.TestKit.Fuzzing;

namespace Netcd.Server.Tests.Fuzzing;

/// <summary>Overwrites bytes of a bbolt file in place, mostly so that no checksum gives it away.</summary>
internal static class BoltMutation
{
    private const int PageBytes = 4096;
    private const int MetaOffset = 16;
    private const int MetaSummedBytes = 56;

    public static byte[] Of(byte[] valid, Random random)
    {
        var pages = (int)BinaryPrimitives.ReadUInt64LittleEndian(valid.AsSpan(MetaOffset + 40));
        var file = random.Next(8) == 0 ? [.. valid] : valid[..(pages * PageBytes)]; // etcd has no page checksums behind the pages.
        for (var changes = random.Next(1, 4); changes > 0; changes--)
        {
            var page = file.AsSpan(random.Next(pages) * PageBytes, PageBytes);
            var usedBytes = Math.Min(page.LastIndexOfAnyExcept((byte)0) + 2, PageBytes - sizeof(ulong));
            var offset = random.Next(2) == 0 ? 2 * random.Next(40) : random.Next(usedBytes);
            var value = BitConverter.GetBytes(random.Next(3) switch
            {
                0 => ProtoMutation.Extreme(random),
                1 => (ulong)random.Next(pages + 1),
                _ => (ulong)random.NextInt64(),
            });
            value.AsSpan(0, 1 << random.Next(4)).CopyTo(page[offset..]);
        }

        SealMetaPages(file);
        return random.Next(20) == 0 ? file[..random.Next(file.Length)] : file;
    }

    /// <summary>Recomputes their FNV-1a checksums.</summary>
    private static void SealMetaPages(byte[] file)
    {
        foreach (var offset in (int[])[MetaOffset, PageBytes + MetaOffset])
        {
            var sum = file.Skip(offset).Take(MetaSummedBytes)
                .Aggregate(0xcbf29ce484222325, static (hash, next) => (hash ^ next) * 0x100000001b3);
            BinaryPrimitives.WriteUInt64LittleEndian(file.AsSpan(offset + MetaSummedBytes), sum);
        }
    }
}
