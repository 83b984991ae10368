using Netcd.Disk.Backend;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Indexing;

namespace Netcd.Server.Backup.Reading;

/// <summary>The one reader of a backup's past: it chooses a timeline, checks that this has a point in time, and reads it.</summary>
/// <param name="timelines">The backup.</param>
/// <param name="choice">The timeline.</param>
/// <param name="scratch">A path on a disk with space for the v3 data.</param>
/// <remarks>Every call blocks, and throws an <see cref="IOException"/> whose message is for the user.</remarks>
public sealed class PastReader(TimelineList timelines, TimelineChoice choice, ScratchPlace scratch)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private readonly PointLookup _index = new(timelines.Archive);

    public Coverage Coverage { get => field ??= Cover(timelines, choice); private set; }

    /// <summary>The setting that advice names for a time.</summary>
    public string TimeFlag { get; init; } = "--at";

    /// <summary>Is called for each replay. Its results get the size of each object that was read, and that of the base before.</summary>
    public Func<(Action<long> OnRead, Action<long>? OnBase)> CountReads { get; init; } = static () => (static _ => { }, null);

    /// <summary>Blocks while a running writer has yet to vouch for a time. If it is null, such a time is refused at once.</summary>
    public Action<Coverage, TimeSpan>? Pause { get; init; }

    internal TimelineList Timelines => timelines;

    /// <summary>Rebuilds a point in time. The cluster is null if the caller has none.</summary>
    public PastState Open(PointInTime point, ClusterPosition? cluster) => Replay(FindSpan(point, cluster), point);

    /// <summary>The same for a caller that reads some keys. If the backup has an index, it downloads only what those need.</summary>
    public PastState Find(PointInTime point, ClusterPosition? cluster)
    {
        var span = FindSpan(point, cluster);
        return new(this, span, point, TryIndex(span, point));
    }

    /// <summary>Finds the span that has a point in time. The error names the nearest that the backup has.</summary>
    public ArchiveSpan FindSpan(PointInTime point, ClusterPosition? cluster)
    {
        var isVouched = point.Time is not { } time || Coverage.KeptAs is not null || WaitFor(time, cluster);
        var end = Coverage.End;
        var isAhead = cluster?.TimelineId == Coverage.TimelineId && (cluster.Revision > end.Revision || cluster.V2Index > end.V2Index);
        var span = point.FindIn(Coverage.Spans, TimeFlag, Coverage.OlderAdvice);
        return isVouched ? span : throw new ArchiveException(
            $"The backup cannot vouch for {point}: it is complete only until {end}{(isAhead ? ", and the cluster has later writes" : "")}. "
            + $"For that moment, give {TimeFlag} {end.TimeText}. A running backup of 0.10.0 or later has this time within a minute.");
    }

    /// <summary>Rebuilds a point in time that is known to lie in a span of the coverage, or else the start of that span.</summary>
    public PastState Replay(ArchiveSpan span, PointInTime point) => new(this, span, point, indexed: null);

    /// <summary>Offers each change of a period, and returns a sentence for each part of the period that the backup lacks.</summary>
    /// <param name="range">The v3 keys; null for none.</param>
    /// <param name="v2Key">The v2 key or directory; null for none.</param>
    /// <param name="period">A null leaves that side open.</param>
    /// <param name="list">Returns whether the change is a part of the answer.</param>
    /// <exception cref="ArchiveException">The period goes beyond the end, or the answer is empty and a part is missing.</exception>
    public IReadOnlyList<string> ListChanges(
        KeyRange? range, byte[]? v2Key, (DateTimeOffset? Since, DateTimeOffset? Until) period, Func<ReplayedChange, bool> list)
    {
        var (since, until) = period;
        var now = DateTimeOffset.FromUnixTimeMilliseconds(timelines.Archive.NowMs);
        var hasEnd = ((until ?? since) is not { } time || WaitFor(time, cluster: null)) && (until is not null || Coverage.IsCurrent);
        var count = List();

        // A period without an end lasts until now. A writer that has just died still counts as running, so it has to vouch for that.
        if (count == 0 && hasEnd && period is (not null, null) && !Coverage.ListLacks(since, until).Any())
        {
            var listed = Coverage.End.Id;
            hasEnd = WaitFor(now.AddMilliseconds(ClockRun.ToleranceMs), cluster: null); // The change may be a moment old.
            count = Coverage.End.Id == listed ? 0 : List();
        }

        var lacks = Coverage.ListLacks(since, until).ToList();
        if (!hasEnd)
        {
            lacks.Add($"The backup lacks the changes after {Coverage.End}. For those before, give --until {Coverage.End.TimeText}.");
        }

        if (v2Key is not null && Coverage.LacksV2Keys)
        {
            lacks.Add(Coverage.WithoutV2);
        }

        return lacks is [] || (count > 0 && (hasEnd || period is (null, null)))
            ? lacks
            : throw new ArchiveException(string.Join(' ', lacks));

        int List()
        {
            var (end, changes) = (new PointInTime { Time = until, MayBeEarly = true }, 0);
            var ofV2 = Coverage.HasV2 ? v2Key : range is null ? throw new ArchiveException(Coverage.WithoutV2) : null;
            foreach (var span in Coverage.Spans.Where(span => !(span.Last.Time < since) && !end.IsBefore(span.First)))
            {
                using var state = Replay(span, end with { Time = (since ?? DateTimeOffset.UnixEpoch).AddMilliseconds(-1) });
                changes += state.ReadChanges(range, ofV2, state.Point.Revision, end).Count(list);
            }

            return changes;
        }
    }

    internal IndexedState? TryIndex(ArchiveSpan span, PointInTime point) => _index.TryFind(span, point, CountReads().OnRead);

    internal ArchiveReplay OpenReplay(ArchiveSpan span, PointInTime point)
    {
        var (onRead, onBase) = CountReads();
        return ArchiveReplay.Open(timelines.Archive, span, point, scratch, onRead, onBase);
    }

    private static Coverage Cover(TimelineList timelines, TimelineChoice choice)
    {
        var spans = timelines.Read(choice);
        var last = spans[^1];
        if (last.KeptAs is not null)
        {
            return new(spans, last.Last, IsCurrent: false, Older: null);
        }

        var heartbeat = Heartbeat.Read(timelines.Archive, last);
        var end = last.VouchedEnd(heartbeat);
        return new(
            spans, end, IsCurrent: last.Damage is null && timelines.Archive.NowMs - end.TimeMs <= Heartbeat.SilenceMax.TotalMilliseconds,
            Older: timelines.All.Select(static one => one.Key).TakeWhile(id => id != last.Chain.TimelineId).LastOrDefault())
        {
            LacksV2Keys = heartbeat is { LacksV2Keys: true },
        };
    }

    /// <summary>Returns whether the backup has all writes until a time. An idle cluster's shows that by its next heartbeat.</summary>
    /// <remarks>A cluster vouches too, but only if it writes this timeline, and stands at exactly its end.</remarks>
    private bool WaitFor(DateTimeOffset time, ClusterPosition? cluster)
    {
        var timeMs = time.ToUnixTimeMilliseconds();
        while (true)
        {
            var isAtEnd = cluster?.IsAt(Coverage.End);
            if (timeMs <= Coverage.End.TimeMs + (isAtEnd == false ? 0 : ClockRun.ToleranceMs)
                || (isAtEnd == true && cluster?.TimelineId == Coverage.TimelineId))
            {
                return true;
            }

            if (Pause is null || !Coverage.IsCurrent || timeMs > timelines.Archive.NowMs + ClockRun.ToleranceMs)
            {
                return false;
            }

            Pause(Coverage, PollInterval);
            Coverage = Cover(new TimelineList(timelines.Archive), new TimelineChoice.Named(Coverage.TimelineId));
        }
    }
}
