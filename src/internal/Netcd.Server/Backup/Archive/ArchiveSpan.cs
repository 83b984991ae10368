namespace Netcd.Server.Backup.Archive;

/// <summary>A chain as its readers see it: every moment from the first to the last can be restored.</summary>
/// <param name="Bases">Its bases, oldest first.</param>
/// <param name="First">The oldest moment.</param>
/// <param name="Last">The newest moment.</param>
public sealed record ArchiveSpan(IReadOnlyList<BaseName> Bases, ArchivePoint First, ArchivePoint Last)
{
    public ChainName Chain => Bases[0].Chain;

    /// <summary>When its history began. Unlike <see cref="First"/>, the retention does not move that.</summary>
    public DateTimeOffset HistoryStart { get; private init; }

    /// <summary>The fault of an object with later writes, if there is one.</summary>
    public string? Damage { get; private init; }

    /// <summary>Reads the spans of an archive, oldest first. A damaged object takes only the moments that need it.</summary>
    /// <param name="archive">The archive.</param>
    /// <param name="bases">Those of its bases to consider.</param>
    /// <param name="onFault">Gets the fault of each object that was skipped.</param>
    /// <exception cref="ArchiveException">No base can be used, as with a wrong key.</exception>
    public static IReadOnlyList<ArchiveSpan> Read(ArchiveStore archive, IEnumerable<BaseName> bases, Action<string>? onFault = null)
    {
        var (spans, faults) = (new List<ArchiveSpan>(), new List<string>());
        foreach (var chain in bases.GroupBy(static name => name.Chain))
        {
            if (ReadChain(archive, [.. chain], faults.Add) is { } span)
            {
                spans.Add(span);
            }
            else if (spans.Count > 0)
            {
                spans[^1] = spans[^1] with { Damage = faults[^1] };
            }
        }

        if (spans.Count == 0 && faults.Count > 0)
        {
            throw new ArchiveException(faults[0]);
        }

        faults.Distinct().ToList().ForEach(fault => onFault?.Invoke(fault));
        return spans;
    }

    private static ArchiveSpan? ReadChain(ArchiveStore archive, BaseName[] bases, Action<string> onFault)
    {
        if (archive.FindUsable(bases, onFault) is not var (oldest, first))
        {
            return null;
        }

        var later = bases[(Array.IndexOf(bases, oldest) + 1)..];
        var newest = archive.FindUsable(Enumerable.Reverse(later), onFault)?.Manifest ?? first;
        var ((last, _, _), damage) = archive.ReadHead(oldest.Chain, newest.Head);
        if (damage is not null)
        {
            onFault(damage);
        }

        // A base may be complete before the segments that lead to it.
        var reached = later.Where(name =>
            name.Index <= last.Id.Index || archive.FindUsable([name], onFault)?.Manifest.Point.Id.Index <= last.Id.Index);
        return new ArchiveSpan([oldest, .. reached], first.Point, last.Id.Index > first.Point.Id.Index ? last : first.Point)
        {
            Damage = damage,
            HistoryStart = DateTimeOffset.FromUnixTimeMilliseconds(first.HistoryStartMs),
        };
    }
}
