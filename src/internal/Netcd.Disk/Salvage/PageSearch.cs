using System.Buffers.Binary;
using Netcd.Disk.Backend.Bolt;

namespace Netcd.Disk.Salvage;

/// <summary>Finds leaves without their parents, by reading every page of a <c>db</c>, used or free.</summary>
internal static class PageSearch
{
    /// <summary>Yields the same reader at each leaf that netcd wrote to its place. It need not be intact.</summary>
    public static IEnumerable<NodeReader> FindLeaves(BoltReader reader)
    {
        var node = new NodeReader(reader);
        var pages = reader.File.Length / reader.PageBytes;
        for (var page = 2L; page < pages; page++)
        {
            var place = new NodePlace(page * reader.PageBytes, Sum: null, IsInline: false);
            if (BeginsNode(reader, page) && node.TryParse(place) && node is { IsLeaf: true, HasChecksum: true })
            {
                yield return node;
            }
        }
    }

    private static bool BeginsNode(BoltReader reader, long page)
    {
        Span<byte> number = stackalloc byte[sizeof(long)];
        try
        {
            reader.File.Read(page * reader.PageBytes, number);
            return BinaryPrimitives.ReadInt64LittleEndian(number) == page;
        }
        catch (DiskFailedException)
        {
            return false; // An unreadable page has nothing to save.
        }
    }
}
