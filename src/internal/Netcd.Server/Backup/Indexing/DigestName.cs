using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Indexing;

/// <summary>Names the digest of consecutive segments. Its objects lie among the parts of the base before them.</summary>
/// <param name="Base">The base.</param>
/// <param name="Last">The number of its last segment, counted from the base's head.</param>
/// <param name="Count">The number of its segments.</param>
internal readonly record struct DigestName(BaseName Base, int Last, int Count)
{
    public const int LastMax = (1 << LastBits) - 1;
    public const int CountMax = (1 << CountBits) - 1;
    public const int PagesMax = 63;

    private const int LastBits = 14;
    private const int CountBits = 11;

    public int First => Last - Count + 1;

    /// <summary>The roots have the last names of the folder, so a reader lists nothing else.</summary>
    public string RootName => PageName(PagesMax);

    public static IEnumerable<DigestName> List(ArchiveStore archive, BaseName name) =>
        IndexNumbers.ListFrom(archive, name, NumberOf(PagesMax, last: 0, count: 0))
            .Select(number => new DigestName(name, (number >> CountBits) & LastMax, number & CountMax));

    public string PageName(int page) => Base.PartName(NumberOf(page, Last, Count));

    private static int NumberOf(int page, int last, int count) =>
        int.MinValue | (page << (LastBits + CountBits)) | (last << CountBits) | count;
}
