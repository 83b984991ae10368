using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Client.V3.Watching;
using Netcd.Ctl.Output;
using Netcd.Ctl.Output.Progress;
using Netcd.Ctl.Tools.Archive;
using Netcd.Server.Backup.Archive;

namespace Netcd.Ctl.Tools.Past;

/// <summary>The old revisions of the running cluster. A compaction may take them at any time, so each read is kept in memory.</summary>
/// <param name="client">The cluster.</param>
/// <param name="readable">A key that the user may read.</param>
/// <param name="console">Shows the progress.</param>
internal sealed class ClusterSource(NetcdV3Client client, ByteString readable, Terminal console) : PastSource
{
    /// <summary>So many values are asked for at once. Even the largest then stay within the limit of a watch.</summary>
    private const int ReadsMax = 8;

    /// <summary>A listing starts with small pages after each jump, since most of such a page is not selected.</summary>
    private const int PageKeysMin = 16;
    private const int PageKeysMax = 4096;

    private readonly TemporarySnapshot _snapshot = new(console);
    private Action<string>? _note;
    private bool _usesSnapshot;

    public override string Name => "the cluster";

    public override string OtherSources => Oldest.Revision == 1 ? ""
        : ". Older revisions are compacted. Give --snapshot with a file that was saved earlier, or --backup-url of a continuous backup";

    public override async Task OpenAsync(Action<string>? note)
    {
        _note = note;
        LastRevision = (await client.Keys.RangeAsync(new() { Key = readable, CountOnly = true })).Header.Revision;
        var oldest = LastRevision;
        for (var compacted = 0L; compacted + 1 < oldest;)
        {
            var middle = compacted + ((oldest - compacted) / 2);
            (compacted, oldest) = await HasAsync(middle) ? (compacted, middle) : (middle, oldest);
        }

        Oldest = PastPoint.Of(oldest);
        note?.Invoke($"Note: this reads the cluster's old revisions, {oldest} to {LastRevision}, which a compaction may take at any time; "
            + "under Kubernetes after five to ten minutes. Save them first with \"netcdctl snapshot save undo.db\". "
            + "Then --snapshot undo.db works after a compaction too.");
    }

    public override async Task<IEnumerable<KeyValue>> ReadAsync(KeySelection keys)
    {
        try
        {
            return keys is { NeedsValue: null, Names: null } ? await StreamAsync(keys).ToListAsync() : await ReadSomeAsync(keys);
        }
        catch (NetcdV3Exception refused) when (refused.Message == V3Errors.Compacted)
        {
            throw CompactedMeanwhile();
        }
    }

    public override async IAsyncEnumerable<KeyValue> StreamAsync(KeySelection keys)
    {
        foreach (var range in keys.Filter is null ? [keys.Range] : await FindRangesAsync(keys))
        {
            var pages = client.Keys.RangePagesAsync(new() { Key = range.Key, RangeEnd = range.End, Revision = Point.Revision });
            await foreach (var pair in pages.ShowProgress(console.Progress, "reading the old keys").SelectMany(static page => page.Kvs))
            {
                yield return pair;
            }
        }
    }

    /// <summary>Reads only the values whose revisions differ. Only within one history do equal revisions mean equal values.</summary>
    public override async Task<List<KeyDifference>> CompareWithAsync(KeySelection keys, PointInTime later)
    {
        var start = Point;
        await MoveToAsync(later, cluster: null);
        var end = Point;
        var revisions = (await ReadAsync(keys.WithoutValues()))
            .ToDictionary(static pair => pair.Key, static pair => pair.ModRevision);
        await MoveToAsync(start);
        var before = (await ReadAsync(keys with { NeedsValue = HasChanged })).Where(HasChanged).ToList();
        await MoveToAsync(end);
        var written = revisions.Where(key => key.Value > start.Revision).Select(static key => key.Key);
        return KeyDifference.Between(before, await ReadAsync(KeySelection.Of(written)));

        bool HasChanged(KeyValue old) => revisions.GetValueOrDefault(old.Key) != old.ModRevision;
    }

    public override long? TtlOf(long lease) => null;

    public override async Task ReadLaterAsync(KeySelection keys, Func<PastChange, bool> visit)
    {
        if (Point.Revision >= LastRevision)
        {
            return;
        }

        var way = _usesSnapshot ? OldRevisionsWay.Snapshot : await new OldRevisionsChoice(client, readable).ChooseAsync(Point.Revision);
        await (way == OldRevisionsWay.Snapshot
            ? ReadSnapshotAsync(keys, visit)
            : WatchAsync(keys, visit, withPrevious: way == OldRevisionsWay.Watch));
    }

    public override void Dispose() => _snapshot.Dispose();

    private async Task ReadSnapshotAsync(KeySelection keys, Func<PastChange, bool> visit)
    {
        if (!_usesSnapshot)
        {
            _usesSnapshot = true;
            _note?.Invoke($"Note: a watch of {LastRevision - Point.Revision} old revisions could stall an etcd member or fill its memory, "
                + $"so this reads them from a temporary snapshot in {SingleLine.Escape(ArchiveSession.ScratchFolder)}.");
        }

        var snapshot = await _snapshot.OpenAsync(client);
        if (snapshot.Oldest.Revision > Point.Revision)
        {
            throw CompactedMeanwhile();
        }

        if (snapshot.LastRevision < LastRevision)
        {
            throw CommandException.Usage("the snapshot comes from a member that lags behind. Nothing was changed. Repeat the command");
        }

        await snapshot.MoveToAsync(Point);
        await snapshot.ReadLaterAsync(keys, change => change.Pair.ModRevision <= LastRevision && visit(change));
    }

    /// <summary>It watches all keys, since only then the last revision is sure to have an event. etcd may report progress early.</summary>
    private async Task WatchAsync(KeySelection keys, Func<PastChange, bool> visit, bool withPrevious)
    {
        var all = V3KeyRange.All;
        var newest = Point.Revision;
        using var step = console.Progress.Begin("reading the changes", ProgressUnit.Revisions, LastRevision - Point.Revision);
        try
        {
            await foreach (var response in client.Watch(
                new WatchCreateRequest { Key = all.Key, RangeEnd = all.End, StartRevision = Point.Revision + 1, PrevKv = withPrevious }))
            {
                var selected = response.Events.Where(one => one.Kv.ModRevision <= LastRevision && keys.Contains(one.Kv.Key.Span));
                foreach (var events in selected.Chunk(ReadsMax))
                {
                    if (!(await Task.WhenAll(events.Select(ReadChangeAsync))).All(visit))
                    {
                        return;
                    }
                }

                newest = response.Events is [.., var last] ? last.Kv.ModRevision : newest;
                if (newest >= LastRevision)
                {
                    return;
                }

                step.Set(newest - Point.Revision, LastRevision - Point.Revision);
            }
        }
        catch (WatchCanceledException canceled)
        {
            throw canceled.CompactRevision > 0 ? CompactedMeanwhile() : CommandException.Error(
                ExitCode.ServerError,
                $"the cluster's changes cannot be read: {canceled.Message}. It takes a user who may read all keys, or --snapshot.");
        }
    }

    private static CommandException CompactedMeanwhile() => CommandException.Usage(
        "the cluster has compacted old revisions while they were read. Nothing was changed. Repeat the command to see what is left");

    /// <summary>Reads the previous value if the watch has not brought it. The server also omits one that it has compacted.</summary>
    private async Task<PastChange> ReadChangeAsync(Event change)
    {
        var before = change.Kv.ModRevision - 1;
        try
        {
            var previous = change.PrevKv ?? (change.Kv.Version == 1
                ? null
                : (await client.Keys.RangeAsync(new() { Key = change.Kv.Key, Revision = before })).Kvs.FirstOrDefault());
            return new(PastPoint.Of(before), change.Kv, previous);
        }
        catch (NetcdV3Exception refused) when (refused.Message == V3Errors.Compacted)
        {
            throw CompactedMeanwhile();
        }
    }

    private async Task<bool> HasAsync(long revision)
    {
        try
        {
            await client.Keys.RangeAsync(new() { Key = readable, Revision = revision, CountOnly = true });
            return true;
        }
        catch (NetcdV3Exception refused) when (refused.Message == V3Errors.Compacted)
        {
            return false;
        }
    }

    /// <summary>Returns a range for each run of selected keys.</summary>
    private async Task<List<V3KeyRange>> FindRangesAsync(KeySelection keys)
    {
        var ranges = new List<V3KeyRange>();
        var isInRun = false;
        await foreach (var key in ListAsync(keys).Select(static pair => pair.Key))
        {
            var isSelected = keys.Contains(key.Span);
            if (isSelected && isInRun)
            {
                ranges[^1] = ranges[^1] with { End = ByteString.CopyFrom([.. key.Span, 0]) };
            }
            else if (isSelected)
            {
                ranges.Add(new V3KeyRange(key, ByteString.Empty));
            }

            isInRun = isSelected;
        }

        return ranges;
    }

    /// <summary>Reads each value that is needed by a request of its own.</summary>
    private async Task<List<KeyValue>> ReadSomeAsync(KeySelection keys)
    {
        var listed = keys.Names?.Select(static name => new KeyValue { Key = name })
            ?? await ListAsync(keys).Where(pair => keys.Contains(pair.Key.Span)).ToListAsync();
        var needsValue = listed.ToLookup(pair => keys.Names is not null || keys.NeedsValue?.Invoke(pair) != false);
        var pairs = needsValue[false].ToList();
        foreach (var some in needsValue[true].Chunk(ReadsMax))
        {
            var responses = some.Select(pair => client.Keys.RangeAsync(new() { Key = pair.Key, Revision = Point.Revision }));
            pairs.AddRange((await Task.WhenAll(responses)).SelectMany(static response => response.Kvs));
        }

        return [.. pairs.OrderBy(static pair => pair.Key, KeySelection.KeyOrder)];
    }

    /// <summary>Lists the range without values. It jumps over keys that cannot be selected, always from one that is not.</summary>
    private async IAsyncEnumerable<KeyValue> ListAsync(KeySelection keys)
    {
        using var step = console.Progress.Begin("listing the keys", ProgressUnit.Keys, total: null);
        var request = new RangeRequest
        {
            Key = keys.Range.Key,
            RangeEnd = keys.Range.End,
            Revision = Point.Revision,
            KeysOnly = true,
            Limit = PageKeysMin,
        };
        while (true)
        {
            var page = await client.Keys.RangeAsync(request);
            step.Add(page.Kvs.Count);
            foreach (var pair in page.Kvs)
            {
                yield return pair;
            }

            if (!page.More || page.Kvs is not [.., var last])
            {
                yield break;
            }

            request.Key = keys.After(last.Key);
            request.Limit = request.Key.Span.StartsWith(last.Key.Span) ? Math.Min(4 * request.Limit, PageKeysMax) : PageKeysMin;
        }
    }
}
