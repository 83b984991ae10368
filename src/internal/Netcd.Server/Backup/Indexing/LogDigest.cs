using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Indexing;

/// <summary>The writes of consecutive segments, without their values, and sorted by key.</summary>
/// <param name="Segments">The segments, in order.</param>
/// <param name="WideWrites">The deletions of ranges and the revocations, which no single key can find.</param>
/// <param name="Table">The other writes.</param>
internal sealed record LogDigest(IReadOnlyList<SegmentSummary> Segments, IReadOnlyList<KeyWrite> WideWrites, KeyTable<KeyWrite> Table)
{
    /// <summary>A reader takes one page from each of some dozen digests.</summary>
    private const long PageBytes = 256 * 1024;

    /// <summary>Makes one that is only in memory.</summary>
    public static LogDigest Of(IReadOnlyList<SegmentWrites> segments)
    {
        var writes = segments.SelectMany(static segment => segment.Writes);
        var rows = writes.Where(static write => !write.IsWide).ToArray();
        Array.Sort(rows, KeyWrite.KeyOrder);
        return new([.. segments.Select(static one => one.Summary)], [.. writes.Where(static write => write.IsWide)], new(rows));
    }

    /// <exception cref="ArchiveException">The root is malformed.</exception>
    public static LogDigest Decode(DigestName name, byte[] root) => ArchiveStore.Decode(name.RootName, root, input =>
        new LogDigest(input.ReadList(SegmentSummary.Read), input.ReadList(KeyWrite.Read), new KeyTable<KeyWrite>(input, name.PageName)));

    /// <summary>Uploads the digest of one writer's segments, the root last. It blocks.</summary>
    public static void Store(ArchiveStore archive, DigestName name, IReadOnlyList<SegmentWrites> segments, CancellationToken abandoned)
    {
        var digest = Of(segments);
        var pageBytes = Math.Max(PageBytes, segments.Sum(static segment => segment.Bytes) / DigestName.PagesMax); // No row is larger.
        using var table = new KeyTableWriter(pageBytes, digest.Segments[0].Writer, (page, content) =>
        {
            Invariant.Holds(page < DigestName.PagesMax);
            abandoned.ThrowIfCancellationRequested();
            archive.Objects.TryCreate(name.PageName(page), archive.Seal(name.PageName(page), content.Span, ObjectEnvelope.Zstandard));
        });
        foreach (var write in digest.Table.ReadFrom(key: []))
        {
            table.Add(write);
        }

        var root = ArchiveStore.Encode(bytesHint: 0, output =>
        {
            output.WriteList(digest.Segments, segment => segment.Write(output));
            output.WriteList(digest.WideWrites, write => write.Write(output));
            table.WriteTo(output);
        });
        abandoned.ThrowIfCancellationRequested();
        archive.Objects.TryCreate(name.RootName, archive.Seal(name.RootName, root.Span, ObjectEnvelope.Zstandard));
    }
}
