using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Tools.Archive;
using Netcd.Mvcc;
using Netcd.Mvcc.Records;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Backup.Indexing;
using Netcd.Server.Backup.Reading;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;
using KeyRange = Netcd.Mvcc.Requests.KeyRange;

namespace Netcd.Ctl.Tools.Past;

/// <summary>A continuous backup. A point in time is looked up or replayed from the base before it, and a period begins at a base.</summary>
/// <param name="call">The invocation.</param>
/// <param name="session">The backup.</param>
/// <param name="asksCluster">Whether the command has a cluster, whose timeline is then meant.</param>
/// <remarks>The first read says what the backup covers, so that no command can leave that out.</remarks>
internal sealed class BackupSource(Invocation call, ArchiveSession session, bool asksCluster) : PastSource
{
    private readonly List<long> _periodStarts = [];
    private string? _ownTimeline;
    private PastState? _state;
    private bool _hasNoted;

    public override string Name => IsCurrent ? "the backup" : "the kept point";

    public override bool IsCurrent => ArchiveFlags.KeptOf(call) is null;

    public Coverage Coverage => Reader.Coverage;

    public PastState State => _state ?? throw new InvalidOperationException("The backup is at no point in time.");

    /// <summary>Whether the cluster has said which timeline it writes. An etcd does not.</summary>
    public bool KnowsOwnTimeline => _ownTimeline is not null;

    private PastReader Reader => field ??= session.OpenReader(_ownTimeline, ArchiveSession.ScratchFolder);

    public override async Task OpenAsync(Action<string>? note)
    {
        try
        {
            using var guest = asksCluster ? V2Session.OpenAsGuest(call) : null;
            _ownTimeline = guest is null ? null : (await guest.Client.Statistics.GetNetcdInfoAsync())?.BackupHistory;
        }
        catch (NetcdException)
        {
            // The port serves only gRPC, so the user is asked for --history.
        }

        Oldest = PastPoint.Of(Coverage.Start);
    }

    /// <summary>Clusters that were started with the same flags have the same ID, so the timeline comes first.</summary>
    public bool IsWrittenBy(string? clusterId) => _ownTimeline is not { } own ? clusterId == $"{State.Span.Chain.Cluster:x}"
        : Coverage.KeptAs is not null ? Coverage.TimelineId == own
        : session.AllTimelines.Any(timeline => timeline.Key == own); // Any other of them was chosen with --history.

    /// <summary>An undo names its cluster. It needs the leases and the later changes, so its replay must fail before it writes.</summary>
    public override Task MoveToAsync(PointInTime pointInTime, ClusterPosition? cluster)
    {
        Open(() => cluster is null
            ? Reader.Find(pointInTime, cluster)
            : Reader.Open(pointInTime, cluster with { TimelineId = _ownTimeline }));
        return Task.CompletedTask;
    }

    /// <summary>A replay that has passed the point still has it, unless the cluster has compacted it.</summary>
    public override Task MoveToAsync(PastPoint point)
    {
        var pointInTime = new PointInTime { Revision = point.Revision };
        for (var movesOn = IsInNextPeriod(point); movesOn;)
        {
            movesOn = State.Replay.MoveNext(pointInTime);
        }

        if (_state?.Replay.V3Store is not { } store || point.Revision < store.CompactedRevision || point.Revision > store.CurrentRevision)
        {
            Open(() => Reader.Open(pointInTime, cluster: null));
        }

        return base.MoveToAsync(point);
    }

    public override Task<IEnumerable<KeyValue>> ReadAsync(KeySelection keys) => Task.FromResult(Read(keys));

    public override IAsyncEnumerable<KeyValue> StreamAsync(KeySelection keys) => Read(keys).ToAsyncEnumerable();

    public override StoreNode? ReadV2(byte[] key)
    {
        var node = State.FindV2(key);
        NoteCoverage(EtcdApi.V2);
        return node;
    }

    public override IReadOnlyList<EtcdApi> ListApis(V3KeyRange range) =>
    [
        .. Coverage.HasV2 && State.FindV2(V2KeyOf(range)) is { } node && (!node.Path.Equals(KeySpaces.Client) || node.Children.Any())
            ? [EtcdApi.V2]
            : (EtcdApi[])[],
        .. State.HasKeys(RangeOf(range), Point.Revision) ? [EtcdApi.V3] : (EtcdApi[])[],
    ];

    /// <summary>The replay goes on, and passes each change. Only a gap in the backup takes a second base, and all values.</summary>
    public override Task<List<KeyDifference>> CompareWithAsync(KeySelection keys, PointInTime later)
    {
        var span = Reader.FindSpan(later, cluster: null);
        if (span.First != State.Span.First || span.Last != State.Span.Last) // It has grown if the reader has waited.
        {
            var old = Read(keys).ToList();
            Open(span, later);
            return Task.FromResult(KeyDifference.Between(old, Read(keys)));
        }

        if (State.TryCompare([.. RangesOf(keys)], SeekOf(keys), FilterOf(keys), later) is var (replaced, written))
        {
            NoteCoverage(EtcdApi.V3);
            Point = PastPoint.Of(State.Point);
            return Task.FromResult(
                KeyDifference.Between(replaced.Select(one => PairOf(one, keys)), written.Select(one => PairOf(one, keys))));
        }

        var changed = new Dictionary<ByteString, KeyDifference>();
        foreach (var change in ReadChanges(keys, later))
        {
            var before = changed.TryGetValue(change.Pair.Key, out var earlier) ? earlier.Before : change.Previous;
            changed[change.Pair.Key] = new(change.Pair.Key, before, change.IsDeletion ? null : change.Pair);
        }

        Point = PastPoint.Of(State.Point);
        return Task.FromResult(KeyDifference.Between(
            changed.Values.Select(static one => one.Before).OfType<KeyValue>(),
            changed.Values.Select(static one => one.After).OfType<KeyValue>()));
    }

    public override long? Count(V3KeyRange range) =>
        (State.Replay.V3Store.Range(new(RangeOf(range)) { CountOnly = true, Revision = Point.Revision }) as V3Result.Found)?.Count;

    public override long? TtlOf(long lease) => State.Replay.V3Store.Leases.TryFind(lease, out var old) ? old.TtlSeconds : 1;

    public override Task ReadLaterAsync(KeySelection keys, Func<PastChange, bool> visit)
    {
        var later = new Queue<ArchiveSpan>(Coverage.Spans.Where(span => span.First.Revision > State.Span.Last.Revision));
        while (ReadChanges(keys, new PointInTime()).All(visit) && later.TryDequeue(out var span))
        {
            Open(span, new PointInTime { Revision = 0 });
        }

        return Task.CompletedTask;
    }

    public override async IAsyncEnumerable<PastPoint> ReadPeriodsAsync(
        KeySelection keys, Action<PastChange> visit, Func<DateTimeOffset, DateTimeOffset> neededSince)
    {
        foreach (var span in Coverage.Spans.Reverse())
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
                foreach (var change in ReadChanges(keys, until))
                {
                    visit(change);
                }

                Point = PastPoint.Of(State.Point);
                until = new PointInTime { Revision = start.Revision };
                end = start.Time ?? end;
                yield return start;
            }
        }
    }

    /// <summary>Keys come and go within a period, so no point in time can decide the API. Unless one is asked for, it lists both.</summary>
    public override Task<IReadOnlyList<string>> ListChangesAsync(PastRequest request, KeySelection keys, Func<PastChange, bool> visit)
    {
        _state?.Dispose();
        _state = null;
        var range = request.Api == EtcdApi.V2 ? (KeyRange?)null : RangeOf(keys.Range);
        try
        {
            return Task.FromResult(Reader.ListChanges(range, request.Api == EtcdApi.V3 ? null : V2KeyOf(keys.Range), request.Period, List));
        }
        finally
        {
            NoteCoverage(Coverage.HasV2 ? request.Api : EtcdApi.V3); // After a long list, and after the wait for the writer.
        }

        bool List(ReplayedChange replayed) => ChangeOf(replayed, keys) is { } change && visit(change);
    }

    public override void Dispose() => _state?.Dispose();

    private static KeyRange RangeOf(V3KeyRange range) => new(range.Key.Memory, range.End.Memory);

    private static IEnumerable<KeyRange> RangesOf(KeySelection keys) =>
        (keys.Names?.Select(static name => V3KeyRange.Of(name)) ?? [keys.Range]).Select(RangeOf);

    private static Func<byte[], ReadOnlyMemory<byte>> SeekOf(KeySelection keys) => last => keys.After(ByteString.CopyFrom(last)).Memory;

    private static KeyFilter FilterOf(KeySelection keys) =>
        new() { Contains = keys.Contains, NeedsValue = header => keys.WithoutValue(header) is null };

    /// <summary>The range of all keys starts at a zero byte.</summary>
    private static byte[] V2KeyOf(V3KeyRange range) => range.Key.Span is [0] ? [] : range.Key.ToByteArray();

    /// <summary>Reads the values that are needed. Returns null for a v3 key that is not selected.</summary>
    private static PastChange? ChangeOf(ReplayedChange replayed, KeySelection keys)
    {
        var before = PastPoint.Of(replayed.Before);
        var change = replayed switch
        {
            ReplayedChange.OfV3 v3 => !keys.Contains(v3.Record.Key) ? null
                : new PastChange(before, PairOf(v3.Record, keys), v3.Previous is { } old ? PairOf(old, keys) : null),
            ReplayedChange.OfV2 v2 => new PastChange(
                before, V2PairOf(v2.Node, v2.Previous), v2.Previous is null ? null : V2PairOf(v2.Previous, deleted: null))
            { Api = EtcdApi.V2 },
        };
        return change is null ? null : change with { After = PastPoint.Of(replayed.State.Point), User = replayed.State.Replay.User };

        static KeyValue V2PairOf(StoreNode? node, StoreNode? deleted) => new()
        {
            Key = ByteString.CopyFrom((node ?? deleted).GetValueOrDefault().Path.Span[KeySpaces.Client.Span.Length..]),
            Value = UnsafeByteOperations.UnsafeWrap(node?.Value),
            Version = node is null ? 0 : 1,
        };
    }

    private static KeyValue PairOf(KeyRecord record, KeySelection keys)
    {
        var pair = keys.WithoutValue(record.Header) ?? KeyValue.Parser.ParseFrom(record.ReadStored());
        pair.ModRevision = record.Revision.Main; // A tombstone stores none.
        return pair;
    }

    private void NoteCoverage(EtcdApi? api)
    {
        if (!_hasNoted)
        {
            _hasNoted = true;
            call.Console.Note($"Note: this reads the {(api is null ? "v2 and v3" : $"v{(int)api}")} keys of {Coverage}."
                + (_ownTimeline is { } own && own != Coverage.TimelineId ? $" The cluster writes history {own}." : "")
                + (IsCurrent && session.Timelines.Count > 1 ? " For another timeline, give --history." : ""));
        }
    }

    private IEnumerable<KeyValue> Read(KeySelection keys)
    {
        NoteCoverage(EtcdApi.V3);
        var (state, revision) = (State, Point.Revision);
        return
            from range in RangesOf(keys)
            from record in state.ReadKeys(range, revision, SeekOf(keys), FilterOf(keys))
            where keys.Contains(record.Key)
            select PairOf(record, keys);
    }

    private IEnumerable<PastChange> ReadChanges(KeySelection keys, PointInTime until)
    {
        NoteCoverage(EtcdApi.V3);
        return State.ReadChanges(RangeOf(keys.Range), v2Key: null, Point.Revision, until).Select(one => ChangeOf(one, keys))
            .OfType<PastChange>();
    }

    /// <summary>Whether the replay stands at the start of the period that has a point, so that no base need be loaded again.</summary>
    private bool IsInNextPeriod(PastPoint point) => _state?.Point.Revision is { } current && point.Revision <= State.Span.Last.Revision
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

    private void Open(ArchiveSpan span, PointInTime pointInTime) => Open(() => Reader.Replay(span, pointInTime));

    private void Open(Func<PastState> open)
    {
        _state?.Dispose();
        _state = null; // Two would take twice the disk.
        _state = open();
        Point = PastPoint.Of(_state.Point);
    }
}
