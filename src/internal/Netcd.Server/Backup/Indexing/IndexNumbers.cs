using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Indexing;

/// <summary>Numbers a base's index and digests like parts, so that the retention of every release deletes them with the base.</summary>
internal static class IndexNumbers
{
    /// <summary>The root of the index. Its pages follow it.</summary>
    public const int Root = 0x4000_0000;

    public static int PageOf(int page) => Root + 1 + page;

    /// <summary>Lists the objects of a base's index, the root last. Those of digests are negative.</summary>
    public static IEnumerable<int> ListIndex(ArchiveStore archive, BaseName name) =>
        ListFrom(archive, name, Root).Where(static number => number > 0).Reverse();

    /// <summary>Lists the objects of a base from a number on, in the order of their names.</summary>
    public static IEnumerable<int> ListFrom(ArchiveStore archive, BaseName name, int first) =>
        from found in archive.Objects.List(name.PartFolder, after: name.PartName(first - 1))
        where BaseName.Parse(found) == name
        select (int)ChainName.ReadNumbers(found)[^1];
}
