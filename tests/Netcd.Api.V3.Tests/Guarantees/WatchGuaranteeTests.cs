using System.Threading.Channels;
using Netcd.Api.V3.Messages;
using Netcd.TestKit.Fuzzing;

namespace Netcd.Api.V3.Tests.Guarantees;

/// <summary>Creates and cancels drawn watches on one stream, between drawn writes and compactions.</summary>
public sealed class WatchGuaranteeTests : GuaranteeTestBase
{
    private const int WatchesMax = 6;

    private readonly Channel<WatchRequest> _requests = Channel.CreateUnbounded<WatchRequest>();
    private readonly Queue<WatchResponse> _responses = [];

    /// <summary>The start revision of each is the first that it has yet to get.</summary>
    private readonly SortedDictionary<long, WatchCreateRequest> _open = [];

    [Fact]
    public async Task Each_watch_gets_the_events_of_the_model()
    {
        using var stop = new CancellationTokenSource();
        var stream = ApiOf(Follower).Watch(response =>
        {
            _responses.Enqueue(response);
            return Task.CompletedTask;
        }).RunAsync(_requests.Reader, stop.Token);
        for (var step = 0; step < Steps(600); step++)
        {
            await (Random.Below(8) switch
            {
                0 or 1 when _open.Count < WatchesMax => CreateAsync(Draw.Next<WatchCreateRequest>()),
                0 => CancelAsync(resumes: Random.OneIn(2)),
                2 => RequestProgressAsync(),
                _ => PlayAsync(Follower, Draw.NextForKeys()),
            });
            await Cluster.TickUntilAsync(ReadEvents, $"the events of guarantee 13. {FuzzSeed.Replay}");
        }

        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => stream);
    }

    private async Task CreateAsync(WatchCreateRequest watch)
    {
        watch.StartRevision = Math.Abs(watch.StartRevision); // The protocol gives a negative one no meaning.
        await SendAsync(new WatchRequest { CreateRequest = watch.Clone() });
        var created = _responses.Dequeue();
        watch.Key = watch.Key.IsEmpty ? Text("\0") : watch.Key;
        var isInvalid = (watch.WatchId != 0 && _open.ContainsKey(watch.WatchId)) || !KeyModel.Covers(watch.Key, watch.RangeEnd, watch.Key);
        Holds(guarantee: 17, created.Created && created.Canceled == isInvalid, $"{watch} gets {created}");
        if (isInvalid)
        {
            return;
        }

        watch.StartRevision = watch.StartRevision == 0 ? Model.Revision + 1 : watch.StartRevision;
        if (watch.StartRevision >= Model.Compacted)
        {
            _open.Add(created.WatchId, watch);
            return;
        }

        await Cluster.TickUntilAsync(() => _responses.Count > 0, "the end of a compacted watch");
        var end = _responses.Dequeue();
        Holds(guarantee: 15, end.Canceled && end.CompactRevision == Model.Compacted, $"{watch} gets {end}");
    }

    private async Task CancelAsync(bool resumes)
    {
        var (id, watch) = Random.Pick([.. _open]);
        _open.Remove(id);
        await SendAsync(new WatchRequest { CancelRequest = new() { WatchId = id } });
        Holds(guarantee: 17, _responses.Dequeue() is { Canceled: true } end && end.WatchId == id, $"{watch} is not canceled");
        await (resumes ? CreateAsync(watch) : Task.CompletedTask);
    }

    private async Task RequestProgressAsync()
    {
        await SendAsync(new WatchRequest { ProgressRequest = new() });
        foreach (var (id, watch) in _open)
        {
            var reported = _responses.FirstOrDefault(response => response.WatchId == id || response.WatchId == -1)?.Header.Revision;
            Holds(guarantee: 16, reported == (watch.StartRevision <= Model.Revision + 1 ? Model.Revision : null), $"{watch}: {reported}");
        }

        _responses.Clear();
    }

    private Task SendAsync(WatchRequest request)
    {
        _requests.Writer.TryWrite(request);
        return Cluster.SettleAsync();
    }

    /// <summary>Checks what has arrived, and returns whether no event is missing.</summary>
    private bool ReadEvents()
    {
        while (_responses.TryDequeue(out var response))
        {
            Holds(guarantee: 17, _open.ContainsKey(response.WatchId), $"{response} has no watch");
            var watch = _open[response.WatchId];
            var last = response.Events.LastOrDefault()?.Kv.ModRevision ?? response.Header.Revision;
            var expected = MissingOf(watch).TakeWhile(change => change.Kv.ModRevision <= last).ToList();
            Holds(
                guarantee: 13, expected.SequenceEqual(response.Events.Where(IsKept)),
                $"{watch}\ngets {response}\nnot {string.Join(' ', expected)}");
            watch.StartRevision = last + 1;
        }

        return !_open.Values.SelectMany(MissingOf).Any();
    }

    private IEnumerable<Event> MissingOf(WatchCreateRequest watch) => Model.Events
        .Where(change => change.Kv.ModRevision >= watch.StartRevision && KeyModel.Covers(watch.Key, watch.RangeEnd, change.Kv.Key))
        .Where(change => !watch.Filters.Contains((WatchCreateRequest.Types.FilterType)change.Type) && IsKept(change))
        .Select(change => watch.PrevKv && change.Kv.ModRevision > Model.Compacted ? change : new Event(change) { PrevKv = null });

    /// <summary>A compaction may discard a change of its own revision if the same transaction has changed that key again.</summary>
    private bool IsKept(Event change) => change.Kv.ModRevision > Model.Compacted
        || Model.Events.Count(other => other.Kv.ModRevision == change.Kv.ModRevision && other.Kv.Key == change.Kv.Key) == 1;
}
