namespace Netcd.Server.Backup.Archive;

/// <summary>What a timeline restores, given the objects that <see cref="NameCheck"/> finds.</summary>
/// <param name="Periods">The periods that restore, oldest first. Without a loss, there is one for each span.</param>
/// <param name="Losses">A sentence for each base that is not whole, and for each hole among the segments.</param>
/// <param name="ReachesEnd">Whether the timeline's last point restores.</param>
public sealed record TimelineIntegrity(IReadOnlyList<IntactPeriod> Periods, IReadOnlyList<string> Losses, bool ReachesEnd)
{
    /// <summary>Checks the spans of one timeline. It lists all their parts and segments, and blocks.</summary>
    public static TimelineIntegrity Read(ArchiveStore archive, IReadOnlyList<ArchiveSpan> spans, CancellationToken cancellationToken)
    {
        var bases = spans.SelectMany(static span => span.Bases).ToHashSet();
        while (true)
        {
            var periods = new List<IntactPeriod>();
            var losses = new List<string>();
            foreach (var span in spans)
            {
                periods.AddRange(Join(ReadBases(archive, span, span.Bases.Where(bases.Contains), losses, cancellationToken)));
            }

            // What the retention has deleted during the check is not lost.
            var expired = losses is [] ? [] : bases.Except(archive.ListAllBases()).ToList();
            if (expired is [])
            {
                var reachesEnd = periods is [.., var last] && last.Span == spans[^1] && last.Last.Id.Index >= last.Span.Last.Id.Index;
                return new TimelineIntegrity(periods, [.. Enumerable.Reverse(losses).Distinct()], reachesEnd);
            }

            bases.ExceptWith(expired);
        }
    }

    /// <summary>Returns what each whole base restores, newest first. A replay passes later bases, and ends at the first hole.</summary>
    private static List<IntactPeriod> ReadBases(
        ArchiveStore archive, ArchiveSpan span, IEnumerable<BaseName> bases, List<string> losses, CancellationToken cancellationToken)
    {
        var periods = new List<IntactPeriod>();
        var stop = span.End;
        var reach = span.Last;
        foreach (var name in bases.Reverse())
        {
            cancellationToken.ThrowIfCancellationRequested();
            var (manifest, loss) = NameCheck.FindInBase(archive, name);
            losses.AddRange(loss is null ? [] : [loss]);
            if (manifest is null)
            {
                continue;
            }

            if (NameCheck.FindHole(archive, span.Chain, manifest.Head, stop) is { } hole)
            {
                losses.Add(hole.Loss);
                reach = span.Clocks.Correct(ReadEnd(archive, hole.Before) ?? manifest.Head.Last);
            }

            stop = manifest.Head;
            var first = span.Clocks.Correct(manifest.Point);
            if (loss is null)
            {
                periods.Add(new IntactPeriod(span, first, reach.Id.Index >= first.Id.Index ? reach : first, Bases: 1));
            }
        }

        return periods;
    }

    private static List<IntactPeriod> Join(List<IntactPeriod> newestFirst)
    {
        var joined = new List<IntactPeriod>();
        foreach (var next in Enumerable.Reverse(newestFirst))
        {
            if (joined is [.., var open] && open.Last.Id.Index >= next.First.Id.Index)
            {
                joined[^1] = open with { Last = next.Last.Id.Index > open.Last.Id.Index ? next.Last : open.Last, Bases = open.Bases + 1 };
            }
            else
            {
                joined.Add(next);
            }
        }

        return joined;
    }

    private static ArchivePoint? ReadEnd(ArchiveStore archive, LogSegmentName? segment)
    {
        try
        {
            return segment is { } name ? archive.ReadSegment(name).Head.Last : null;
        }
        catch (ArchiveException)
        {
            return null; // Then less is promised.
        }
    }
}

/// <summary>A part of a span that has all its objects.</summary>
/// <param name="Span">The span.</param>
/// <param name="First">The oldest point in time.</param>
/// <param name="Last">The newest point in time.</param>
/// <param name="Bases">The number of its whole bases.</param>
public sealed record IntactPeriod(ArchiveSpan Span, ArchivePoint First, ArchivePoint Last, int Bases);
