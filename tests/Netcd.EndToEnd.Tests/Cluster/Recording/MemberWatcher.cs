using System.Diagnostics;
using System.Text;
using System.Text.Json.Nodes;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Histories;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster.Recording;

/// <summary>
/// Watches a directory on one member across its restarts, always resuming after the last event. Starts a new segment if the member has
/// cleared that index from its history.
/// </summary>
internal sealed class MemberWatcher(ProcessMember member, string directory)
{
    private const int IndexCleared = 401;

    private static readonly TimeSpan TimeBetweenAttempts = TimeSpan.FromMilliseconds(10);

    private readonly List<Segment> _segments = [new(From: 1, Events: [])];
    private readonly List<(string Key, string? Value, long Timestamp)> _expiries = [];
    private ulong _lastIndex;

    public ProcessMember Member => member;

    /// <summary>All events up to this index have been seen.</summary>
    public ulong LastIndex => Volatile.Read(ref _lastIndex);

    /// <summary>The keys seen to expire, with value and time. Complete only after <see cref="WatchAsync"/> has returned.</summary>
    public IReadOnlyList<(string Key, string? Value, long Timestamp)> Expiries => _expiries;

    /// <summary>How often the member had cleared the index to resume from.</summary>
    public int RestartCount => _segments.Count - 1;

    public async Task WatchAsync(CancellationToken stop)
    {
        using var pace = new PeriodicTimer(TimeBetweenAttempts);
        while (!stop.IsCancellationRequested)
        {
            if (await TryOpenAsync() is { } connection)
            {
                using (connection)
                await using (stop.Register(connection.Dispose))
                {
                    await FollowAsync(connection);
                }
            }

            await pace.WaitForNextTickAsync(CancellationToken.None);
        }
    }

    /// <summary>Returns the events as one watch per segment. Complete only after <see cref="WatchAsync"/> has returned.</summary>
    public IEnumerable<RecordedWatch> ToWatches() =>
        _segments.Select((segment, number) => new RecordedWatch(
            $"the watch on {member.Name}",
            directory,
            segment.From,
            number + 1 < _segments.Count ? segment.Events.LastOrDefault()?.Index ?? 0 : LastIndex,
            segment.Events));

    private async Task<RawConnection?> TryOpenAsync()
    {
        try
        {
            return await member.Running.ConnectAsync();
        }
        catch (IOException)
        {
            return null; // The member is down or removed.
        }
    }

    // Reads events until the connection breaks.
    private async Task FollowAsync(RawConnection connection)
    {
        try
        {
            while (true)
            {
                var response = await connection.ExchangeAsync(
                    RawRequest.Get($"/v2/keys{directory}?wait=true&recursive=true&waitIndex={_lastIndex + 1}"));
                if (response.Body.Length == 0 || response.Status == 503)
                {
                    return; // The member is stopping or has not caught up, or it closed a watch that fell behind.
                }

                if (response.Status == 200)
                {
                    RecordEvent(response.Body);
                }
                else
                {
                    Assert.Equal(IndexCleared, JsonNode.Parse(response.Body)?["errorCode"]?.GetValue<int>());
                    SkipTo((await connection.ExchangeAsync(RawRequest.Get($"/v2/keys{directory}"))).EtcdIndex);
                }
            }
        }
        catch (Exception end) when (end is IOException or ObjectDisposedException or TimeoutException)
        {
            // The member is down or paused, or the watch was canceled.
        }
    }

    private void RecordEvent(string latin1Json)
    {
        var json = JsonNode.Parse(Encoding.Latin1.GetBytes(latin1Json));
        var change = json?["action"] is { } action && json["node"]?["key"] is { } key && json["node"]?["modifiedIndex"] is { } index
            ? new WatchedEvent(
                index.GetValue<ulong>(), key.GetValue<string>(), action.GetValue<string>(), ValueOf(json))
            : throw new FormatException($"Not an event: {latin1Json}");
        _segments[^1].Events.Add(change);
        if (change.Action == "expire")
        {
            _expiries.Add((change.Key, json["prevNode"]?["value"]?.GetValue<string>(), Stopwatch.GetTimestamp()));
        }

        Volatile.Write(ref _lastIndex, change.Index);
    }

    // etcd unmarshals a leader's snapshot over its existing events (Go's json.Unmarshal reuses them). A delete event may then carry the
    // value of the event that was in the same slot.
    private string? ValueOf(JsonNode json) =>
        member.Program == TestServers.Etcd && json["action"]?.GetValue<string>() is "delete" or "compareAndDelete" or "expire"
            ? null
            : json["node"]?["value"]?.GetValue<string>();

    private void SkipTo(ulong index)
    {
        _segments.Add(new Segment(From: index + 1, Events: []));
        Volatile.Write(ref _lastIndex, index);
    }

    /// <summary>Consecutive events between two gaps that the member reported.</summary>
    private sealed record Segment(ulong From, List<WatchedEvent> Events);
}
