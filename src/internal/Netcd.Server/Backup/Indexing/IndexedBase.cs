using Netcd.Disk.Objects;
using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Indexing;

/// <summary>A base with its index and the digests of its log. All points in time after it share what was downloaded. It blocks.</summary>
internal sealed class IndexedBase
{
    /// <summary>A reader holds a page of each in memory.</summary>
    private const int DigestsMax = 512;

    /// <exception cref="ArchiveException">The base has no index that can be used.</exception>
    public IndexedBase(ArchiveStore archive, ArchiveSpan span, BaseName name, BaseManifest manifest, IndexDownloads downloads)
    {
        (Archive, Span, Name, Manifest, Downloads) = (archive, span, name, manifest, downloads);
        Index = manifest.LeaseTtlSecondsMin == 0
            ? throw new ArchiveException("A replay of this base skips all v3 entries.")
            : BaseIndex.Decode(name, downloads.Read(name.PartName(IndexNumbers.Root)));
        Segments = new SegmentPath(archive, span.Chain) { Known = span.Newest };
    }

    public ArchiveStore Archive { get; }

    public ArchiveSpan Span { get; }

    public BaseName Name { get; }

    public BaseManifest Manifest { get; }

    public IndexDownloads Downloads { get; }

    public BaseIndex Index { get; }

    public SegmentPath Segments { get; }

    private Dictionary<(uint, ulong, ulong), (LogDigest, SegmentSummary)> Digests => field ??= ReadDigests();

    /// <summary>Returns a digest of a segment, and what that says of it; null if it has none.</summary>
    public (LogDigest Digest, SegmentSummary Summary)? FindDigest(LogSegmentName segment) =>
        Digests.TryGetValue(SegmentSummary.IdOf(segment), out var found) ? found : null;

    /// <summary>Returns those that no other includes.</summary>
    private static List<DigestName> ChooseLargest(IEnumerable<DigestName> names)
    {
        var chosen = new List<DigestName>();
        foreach (var name in names.OrderBy(static name => (name.First, -name.Count)))
        {
            if (chosen is [] || name.Last > chosen[^1].Last)
            {
                chosen.Add(name);
            }
        }

        return chosen.Count <= DigestsMax ? chosen : throw new ArchiveException("The log has too many digests.");
    }

    /// <summary>The smaller digests that a damaged one includes take its place.</summary>
    private Dictionary<(uint, ulong, ulong), (LogDigest, SegmentSummary)> ReadDigests()
    {
        var usable = DigestName.List(Archive, Name).ToHashSet();
        var read = new Dictionary<DigestName, LogDigest>();
        while (ChooseLargest(usable).FindAll(name => !read.ContainsKey(name)) is [_, ..] wanted)
        {
            var roots = Downloads.TryReadAll(wanted.ConvertAll(static name => new ListedObject(name.RootName, Bytes: 0)));
            foreach (var (name, root) in wanted.Zip(roots))
            {
                if (root is null)
                {
                    usable.Remove(name);
                }
                else
                {
                    read.Add(name, LogDigest.Decode(name, root));
                }
            }
        }

        return read.Values.SelectMany(static digest => digest.Segments, static (digest, summary) => (digest, summary))
            .DistinctBy(static found => found.summary.Id).ToDictionary(static found => found.summary.Id);
    }
}
