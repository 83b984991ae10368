using System.Diagnostics;
using System.Text.Json.Nodes;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Histories;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Chaos.Load.V3;

/// <summary>
/// Watches all v3 keys on one member across its restarts, always resuming after the last revision received. If that revision is
/// compacted, a new segment of events starts.
/// </summary>
internal sealed class V3ChaosWatcher(ProcessMember member, ChaosLogin login)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);

    private readonly List<(ulong From, List<WatchedEvent> Events)> _segments = [(From: 1, [])];
    private readonly List<(string Key, string? Value, long Timestamp)> _expiries = [];
    private ulong _revision;

    public ProcessMember Member => member;

    /// <summary>The last revision received.</summary>
    public ulong Revision => Volatile.Read(ref _revision);

    /// <summary>
    /// The keys that expired with their lease, with value and time. Complete only after <see cref="WatchAsync"/> has returned.
    /// </summary>
    public IReadOnlyList<(string Key, string? Value, long Timestamp)> Expiries => _expiries;

    /// <summary>How often the watch had to skip compacted history.</summary>
    public int RestartCount => _segments.Count - 1;

    public async Task WatchAsync(CancellationToken stop)
    {
        using var pace = new PeriodicTimer(RetryInterval);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                using var connection = await member.Running.ConnectAsync();
                await using var registration = stop.Register(connection.Dispose);
                await FollowAsync(connection);
            }
            catch (Exception failure) when (failure is IOException or ObjectDisposedException or TimeoutException)
            {
                // The member is down or paused, or the watch was canceled.
            }

            await pace.WaitForNextTickAsync(CancellationToken.None);
        }
    }

    /// <summary>Returns the events as one watch per segment. Complete only after <see cref="WatchAsync"/> has returned.</summary>
    public IEnumerable<RecordedWatch> ToWatches() =>
        _segments.Select((segment, number) => new RecordedWatch(
            $"the v3 watch on {member.Name}",
            V3ChaosKeys.Prefix,
            segment.From,
            number + 1 < _segments.Count ? segment.Events.LastOrDefault()?.Index ?? 0 : V3ChaosKeys.LastIndexOf(Revision),
            segment.Events));

    private async Task FollowAsync(RawConnection connection)
    {
        await connection.SendAsync(login.Sign(V3Json.WatchAll(_revision + 1)).Bytes);
        if ((await connection.ReadHeadAsync()).Status != 200)
        {
            return; // The member is still starting.
        }

        var line = "";
        while (await connection.ReadChunkAsync() is { } chunk)
        {
            if (!(line += chunk).EndsWith('\n'))
            {
                continue; // etcd sends a long message and its newline in separate chunks.
            }

            var response = V3Json.Parse(line)["result"];
            line = "";
            if (response?["canceled"] is not null)
            {
                // Without a compact revision, the token was rejected. The clients renew it.
                if (response["compact_revision"] is not null
                    && await member.SendAsync(login.Sign(V3Json.ReadAll())) is { Status: 200 } all)
                {
                    SkipTo(V3Json.RevisionOf(V3Json.Parse(all.Body)));
                }

                return;
            }

            if (response?["events"] is JsonArray { Count: > 0 } events)
            {
                RecordEvents(events);
            }
        }
    }

    private void RecordEvents(JsonArray events)
    {
        var last = _revision;
        foreach (var change in events)
        {
            var (key, revision) = (V3Json.Text(change?["kv"]?["key"]), V3Json.Number(change?["kv"]?["mod_revision"]));
            if (revision <= _revision)
            {
                throw new FormatException($"{member.Name} told a watch of revision {revision} in parts or again: {events.ToJsonString()}");
            }

            var isDeletion = $"{change?["type"]}" == "DELETE";
            var value = isDeletion ? null : V3Json.Text(change?["kv"]?["value"]);
            var action = value?.Split(' ')[0] ?? (V3ChaosKeys.HasLease(key) ? "expire" : "delete");
            _segments[^1].Events.Add(new WatchedEvent(V3ChaosKeys.IndexOf(key, revision), key, action, value));
            if (action == "expire" && change?["prev_kv"]?["value"] is { } before)
            {
                _expiries.Add((key, V3Json.Text(before), Stopwatch.GetTimestamp()));
            }

            last = revision;
        }

        Volatile.Write(ref _revision, last);
    }

    private void SkipTo(ulong revision)
    {
        _segments.Add((V3ChaosKeys.LastIndexOf(revision) + 1, []));
        Volatile.Write(ref _revision, revision);
    }
}
