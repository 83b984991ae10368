using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Tools.Archive;
using Netcd.Ctl.Tools.Undo;
using Netcd.Mvcc;
using Netcd.Server.Backup.Archive;
using KeyRange = Netcd.Mvcc.Requests.KeyRange;

namespace Netcd.Ctl.Tools.Past;

/// <summary>A continuous backup. Each point in time takes a replay from the base before it, and a period begins at a base.</summary>
internal sealed class BackupSource(ArchiveSession session, NetcdV3Client? client) : PastSource
{
    private const int PageKeys = 1000;

    private readonly List<long> _periodStarts = [];
    private IReadOnlyList<ArchiveSpan> _spans = [];
    private ArchiveSpan? _span;
    private ArchiveReplay? _replay;

    public override string Name => IsCurrent ? "the backup" : "the kept point";

    public override bool IsCurrent => session.Kept is null;

    private ArchiveSpan Span => _span ?? throw new InvalidOperationException("The backup is at no point in time.");

    private ArchiveReplay Replay => _replay ?? throw new InvalidOperationException("The backup is at no point in time.");

    public override async Task OpenAsync(UndoReport? report)
    {
        if (client is not null)
        {
            using var guest = V3Clients.OpenV2AsGuest(client);
            await UndoChecks.ChooseTimelineAsync(session, guest, report);
        }

        _spans = session.ReadHistory();
        Oldest = PastPoint.Of(_spans[0].First);
    }

    public override async Task RequireOwnAsync(NetcdV3Client cluster, byte[] prefix, UndoReport report)
    {
        if (!await UndoOrigin.IsOwnV3Async(session, Span, Replay.V3Store, cluster, prefix))
        {
            UndoChecks.RefuseOtherCluster(report, Span);
        }
    }

    public override Task MoveToAsync(PointInTime pointInTime, long? clusterRevision)
    {
        var span = clusterRevision is null
            ? pointInTime.FindVouchedIn(session.Store, _spans)
            : UndoChecks.FindSpan(session, pointInTime, end => clusterRevision > end.Revision);
        Open(span, pointInTime);
        return Task.CompletedTask;
    }

    /// <summary>A replay that has passed the point still has it, unless the cluster has compacted it.</summary>
    public override Task MoveToAsync(PastPoint point)
    {
        if (IsInNextPeriod(point))
        {
            while (Replay.MoveNext(new PointInTime { Revision = point.Revision }))
            {
                // It applies one write.
            }
        }

        if (_replay?.V3Store is not { } store || point.Revision < store.CompactedRevision || point.Revision > store.CurrentRevision)
        {
            var pointInTime = new PointInTime { Revision = point.Revision };
            Open(pointInTime.FindIn(_spans), pointInTime);
        }

        return base.MoveToAsync(point);
    }

    public override Task<IEnumerable<KeyValue>> ReadAsync(KeySelection keys) => Task.FromResult(Read(keys));

    /// <summary>The replay goes on, and passes each change. Only a gap in the backup takes a second base, and all values.</summary>
    public override Task<List<KeyDifference>> CompareWithAsync(KeySelection keys, PointInTime later)
    {
        var span = later.FindVouchedIn(session.Store, _spans);
        if (span.First != Span.First)
        {
            var old = Read(keys).ToList();
            Open(span, later);
            return Task.FromResult(KeyDifference.Between(old, Read(keys)));
        }

        var changed = new Dictionary<ByteString, KeyDifference>();
        foreach (var change in ReplayedChange.Read(Replay, keys, Point.Revision, later).Select(static change => change.ReadValues()))
        {
            var before = changed.TryGetValue(change.Pair.Key, out var earlier) ? earlier.Before : change.Previous;
            changed[change.Pair.Key] = new(change.Pair.Key, before, change.IsDeletion ? null : change.Pair);
        }

        Point = PastPoint.Of(Replay.Point);
        return Task.FromResult(KeyDifference.Between(
            changed.Values.Select(static one => one.Before).OfType<KeyValue>(),
            changed.Values.Select(static one => one.After).OfType<KeyValue>()));
    }

    public override long? Count(V3KeyRange range) => (Replay.V3Store.Range(
        new(new KeyRange(range.Key.Memory, range.End.Memory)) { CountOnly = true, Revision = Point.Revision }) as V3Result.Found)?.Count;

    public override long? TtlOf(long lease) => Replay.V3Store.Leases.TryFind(lease, out var old) ? old.TtlSeconds : 1;

    public override Task ReadLaterAsync(KeySelection keys, Func<PastChange, bool> visit)
    {
        var later = _spans.Where(span => span.First.Revision > Span.Last.Revision).ToList();
        var goesOn = VisitAll(Point.Revision);
        foreach (var span in later.TakeWhile(_ => goesOn))
        {
            Open(span, new PointInTime { Revision = 0 });
            goesOn = VisitAll(Point.Revision);
        }

        return Task.CompletedTask;

        bool VisitAll(long after) => ReplayedChange.Read(Replay, keys, after, new PointInTime()).All(change => visit(change.ReadValues()));
    }

    public override IAsyncEnumerable<PastPoint> ReadPeriodsAsync(
        KeySelection keys, Action<PastChange> visit, Func<DateTimeOffset, DateTimeOffset> neededSince) =>
        ReadPeriods(keys, visit, neededSince).ToAsyncEnumerable();

    public override void Dispose()
    {
        _replay?.Dispose();
        base.Dispose();
    }

    private IEnumerable<KeyValue> Read(KeySelection keys)
    {
        var (store, revision) = (Replay.V3Store, Point.Revision);
        return (keys.Names?.Select(static name => V3KeyRange.Of(name)) ?? [keys.Range])
            .SelectMany(range => Read(store, keys with { Range = range }, revision));
    }

    private static IEnumerable<KeyValue> Read(MvccReader store, KeySelection keys, long revision)
    {
        for (var from = keys.Range.Key.Memory; ;)
        {
            var page = (V3Result.Found)store.Range(
                new(new KeyRange(from, keys.Range.End.Memory)) { Limit = PageKeys, Revision = revision });
            foreach (var record in page.Keys.Where(record => keys.Contains(record.Key)))
            {
                yield return keys.WithoutValue(record.Header) ?? KeyValue.Parser.ParseFrom(record.ReadStored());
            }

            if (!page.HasMore)
            {
                yield break;
            }

            from = keys.After(ByteString.CopyFrom(page.Keys[^1].Key)).Memory;
        }
    }

    private IEnumerable<PastPoint> ReadPeriods(
        KeySelection keys, Action<PastChange> visit, Func<DateTimeOffset, DateTimeOffset> neededSince)
    {
        foreach (var span in _spans.Reverse())
        {
            var until = new PointInTime();
            var end = span.Last.Time;
            for (var position = span.Bases.Count - 1; position >= 0; position--)
            {
                // The writes before this base are needed too. Their replay leads to the same state, so it need not be loaded.
                var isPassed = position > 0 && span.Bases[position].TakenMs > neededSince(end).ToUnixTimeMilliseconds();
                if (isPassed || !TryOpenBase(span, position))
                {
                    continue;
                }

                var start = Point;
                _periodStarts.Add(start.Revision);
                foreach (var change in ReplayedChange.Read(Replay, keys, start.Revision, until))
                {
                    visit(change.ReadValues());
                }

                Point = PastPoint.Of(Replay.Point);
                until = new PointInTime { Revision = start.Revision };
                end = start.Time ?? end;
                yield return start;
            }
        }
    }

    /// <summary>Whether the replay stands at the start of the period that has a point, so that no base need be loaded again.</summary>
    private bool IsInNextPeriod(PastPoint point) => _replay?.V3Store.CurrentRevision is { } current && point.Revision <= Span.Last.Revision
        && _periodStarts.Contains(current) && !_periodStarts.Exists(start => start > current && start < point.Revision);

    /// <summary>Returns false for a damaged base, whose writes also follow the base before it.</summary>
    private bool TryOpenBase(ArchiveSpan span, int position)
    {
        try
        {
            Open(span with { Bases = [.. span.Bases.Skip(position)] }, new PointInTime { Revision = 0 });
            return true;
        }
        catch (ArchiveException) when (position > 0)
        {
            return false;
        }
    }

    private void Open(ArchiveSpan span, PointInTime pointInTime)
    {
        _replay?.Dispose();
        _replay = null; // Two would take twice the disk.
        _replay = session.Replay(span, pointInTime, ArchiveSession.ScratchFolder);
        _span = span;
        Point = PastPoint.Of(_replay.Point);
    }
}
