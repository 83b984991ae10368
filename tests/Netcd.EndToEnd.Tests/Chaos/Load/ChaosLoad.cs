using System.Diagnostics;
using Netcd.EndToEnd.Tests.Chaos.Load.V3;
using Netcd.EndToEnd.Tests.Cluster.Recording;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Histories;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Chaos.Load;

/// <summary>The workload of a chaos run: clients on all members and a watch on each, from the first fault until verification.</summary>
internal sealed class ChaosLoad : IAsyncDisposable
{
    public const string RootKey = "/chaos";

    private const int ClientCount = 8;
    private const string LastKey = RootKey + "/end";

    // At most 160 operations per second, because a watch can fall behind by only 1,000 events.
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(50);

    private readonly ProcessCluster _cluster;
    private readonly long _start = Stopwatch.GetTimestamp();
    private readonly HistoryRecorder _history = new();
    private readonly V2ChaosClient[] _clients;
    private readonly CancellationTokenSource _stopWorking = new();
    private readonly CancellationTokenSource _stopWatching = new();
    private readonly MemberWatcher[] _watchers;
    private readonly Task _watching;
    private readonly Task _working;

    public ChaosLoad(ProcessCluster cluster, ChaosOptions options)
    {
        var seed = options.Seed;
        _cluster = cluster;
        _clients = [.. Enumerable.Range(0, options.HasV2 ? ClientCount : 0).Select(number =>
            new V2ChaosClient(cluster, _history, ObservedIndexes, Microseconds, $"c{number}", seed + number))];
        _watchers = [.. cluster.Members.Where(_ => options.HasV2).Select(member => new MemberWatcher(member, RootKey))];
        V3 = new V3ChaosLoad(cluster, options, Microseconds);
        _watching = Task.WhenAll(
        [
            .. _watchers.Select(watcher => Task.Run(() => watcher.WatchAsync(_stopWatching.Token))),
            V3.WatchAsync(_stopWatching.Token),
        ]);
        _working = Task.WhenAll(
        [
            .. _clients.Select(client => Task.Run(() => client.RunAsync(Interval, _stopWorking.Token))),
            V3.RunAsync(Interval, _stopWorking.Token),
        ]);
    }

    /// <summary>The v3 workload.</summary>
    public V3ChaosLoad V3 { get; }

    /// <summary>The clients' operations so far. Times are in microseconds since the start.</summary>
    public IReadOnlyList<Operation> History => _history.ToHistory();

    public IReadOnlyList<MemberWatcher> Watchers => _watchers;

    public ObservedIndexTracker ObservedIndexes { get; } = new();

    /// <summary>The keys that the watches saw expire.</summary>
    public IEnumerable<ObservedExpiry> Expiries => _watchers.SelectMany(watcher => watcher.Expiries.Select(seen => new ObservedExpiry(
        $"the watch on {watcher.Member.Name}", seen.Key, seen.Value, Microseconds(seen.Timestamp))));

    /// <summary>Whether a client or a watch failed on a response that it could not interpret.</summary>
    public bool IsFaulted => _working.IsFaulted || _watching.IsFaulted;

    /// <summary>The exception of the failed client or watch.</summary>
    public Exception? Failure => _working.Exception ?? _watching.Exception;

    public long Microseconds() => Microseconds(Stopwatch.GetTimestamp());

    /// <summary>Waits until a write that starts after this call is acknowledged.</summary>
    public Task WaitForProgressAsync(TimeSpan deadline)
    {
        var from = Microseconds();
        return Poll.UntilAsync(
            "a write is acknowledged after all faults ended",
            () => Task.FromResult(IsFaulted || HasWrittenSince(from) ? "yes" : null),
            _cluster.LogTails,
            deadline);
    }

    /// <summary>Stops the clients and makes one final write, which every watch must see. Returns its v2 index, if any.</summary>
    public async Task<ulong> StopAsync(TimeSpan deadline)
    {
        await Poll.UntilAsync(
            "an odd request and a lock have succeeded",
            () => Task.FromResult(V3.HasEachSucceeded || IsFaulted ? "yes" : null),
            _cluster.LogTails,
            deadline);
        await _stopWorking.CancelAsync();
        await _working;
        var last = _clients.Length == 0
            ? 0
            : (await Poll.UntilAsync("the last write is acknowledged", TryWriteLastAsync, _cluster.LogTails, deadline)).Index;
        foreach (var watcher in _watchers)
        {
            await Poll.UntilAsync(
                $"the watch on {watcher.Member.Name} reaches {last}",
                () => Task.FromResult(watcher.LastIndex >= last || IsFaulted ? "yes" : null),
                () => $"It is at {watcher.LastIndex}.\n{watcher.Member.LogTail()}",
                deadline);
        }

        await V3.WriteFinalAsync(() => IsFaulted, deadline);
        await _stopWatching.CancelAsync();
        await _watching;
        Array.ForEach(_clients, client => client.Dispose());
        V3.Dispose();
        return last;
    }

    public async ValueTask DisposeAsync()
    {
        await _stopWorking.CancelAsync();
        await _stopWatching.CancelAsync();
        await Task.WhenAll(_working, _watching).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Array.ForEach(_clients, client => client.Dispose());
        V3.Dispose();
        _stopWorking.Dispose();
        _stopWatching.Dispose();
    }

    private bool HasWrittenSince(long time) =>
        (_clients.Length == 0 || History.Any(operation => operation.IsAcknowledgedWrite && operation.InvokedAt > time))
        && V3.HasWrittenSince(time);

    private long Microseconds(long timestamp) => (long)Stopwatch.GetElapsedTime(_start, timestamp).TotalMicroseconds;

    private async Task<StoredWrite?> TryWriteLastAsync()
    {
        var operation = new Operation
        {
            Client = "last",
            Key = LastKey,
            Kind = OperationKind.Set,
            Value = "end",
            InvokedAt = Microseconds(),
            ReturnedAt = 0,
            Outcome = Outcome.Unknown,
        };
        RawResponse? response = null;
        try
        {
            response = await _cluster.Members[0].SendAsync(RawRequest.WithForm("PUT", $"/v2/keys{LastKey}", $"value={operation.Value}"));
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            // The outcome is unknown.
        }

        var outcome = response is null ? Outcome.Unknown : V2ResponseParser.OutcomeOf(operation, response);
        _history.Add(operation with { ReturnedAt = Microseconds(), Outcome = outcome });
        return response?.Status is 200 or 201 ? StoredWrite.OfResponse(response.Body) : null;
    }
}
