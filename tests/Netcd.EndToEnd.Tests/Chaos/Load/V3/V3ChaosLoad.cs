using System.Diagnostics;
using System.Text.Json.Nodes;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Histories;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Chaos.Load.V3;

/// <summary>The v3 workload of a chaos run: clients on all members and a watch on each.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="options">Its seed determines the clients' operations.</param>
/// <param name="microseconds">Converts a Stopwatch timestamp to the history's time.</param>
internal sealed class V3ChaosLoad(ProcessCluster cluster, ChaosOptions options, Func<long, long> microseconds) : IDisposable
{
    private const int ClientCount = 3;

    private readonly HistoryRecorder _history = new();
    private readonly LeaseDeadlineTracker _leases = new();
    private readonly ChaosLogin _app = new(options.HasUsers ? "app" : null);
    private readonly ChaosLogin _root = new(options.HasUsers ? "root" : null);
    private V3ChaosWatcher[] _watchers = [];
    private V3ChaosClient[] _clients = [];
    private OddChaosClient? _odd;

    /// <summary>The revision that <see cref="FinishAsync"/> has found.</summary>
    public ulong LastRevision { get; private set; }

    public LockHistory Locks { get; } = new();

    /// <summary>How many oddly encoded requests were accepted.</summary>
    public int OddCount => _odd?.AcceptedCount ?? 0;

    public bool HasEachSucceeded => OddCount > 0 && !(options.HasLocks && Locks.IsEmpty);

    public Task RunAsync(TimeSpan interval, CancellationToken stop)
    {
        var seed = options.Seed;
        _odd = new OddChaosClient(cluster, _root, seed);
        _clients = [.. Enumerable.Range(0, ClientCount).Select(number =>
            new V3ChaosClient(cluster, _history, _leases, Now, number, seed + number)
            {
                App = _app,
                Root = _root,
                MayLoseLeasesEarly = options.Etcds > 0,
            })];
        IEnumerable<Func<Task>> runs =
        [
            .. _clients.Select(client => (Func<Task>)(() => client.RunAsync(interval, stop))),
            .. Enumerable.Range(ClientCount, options.HasLocks ? ClientCount : 0).Select(
                number => (Func<Task>)(() => new V3ChaosLocker(cluster, Locks, _app, seed + number).RunAsync(stop))),
            () => _odd.RunAsync(stop),
        ];
        return Task.WhenAll(runs.Select(run => Task.Run(run, CancellationToken.None)));
    }

    public Task WatchAsync(CancellationToken stop)
    {
        _watchers = [.. cluster.Members.Select(member => new V3ChaosWatcher(member, _app))];
        return Task.WhenAll(_watchers.Select(watcher => Task.Run(() => watcher.WatchAsync(stop), CancellationToken.None)));
    }

    public Task TryMoveLeaderAsync(ProcessMember leader, ProcessMember wanted) =>
        TryCallAsync(leader, V3Json.Request("maintenance/transfer-leadership", new JsonObject { ["targetID"] = $"{wanted.V3Id()}" }));

    /// <summary>Returns whether a write that started after the given time has been acknowledged.</summary>
    public bool HasWrittenSince(long time) =>
        _history.ToHistory().Any(operation => operation.IsAcknowledgedWrite && operation.InvokedAt > time);

    /// <summary>Makes one final write and waits until every watch has seen it.</summary>
    public async Task WriteFinalAsync(Func<bool> isFaulted, TimeSpan deadline)
    {
        var revision = await Poll.UntilAsync("the last v3 write is acknowledged", TryWriteLastAsync, cluster.LogTails, deadline);
        foreach (var watcher in _watchers)
        {
            await Poll.UntilAsync(
                $"the v3 watch on {watcher.Member.Name} reaches revision {revision}",
                () => Task.FromResult(watcher.Revision >= V3Json.Number(revision) || isFaulted() ? "yes" : null),
                () => $"It is at {watcher.Revision}.\n{watcher.Member.LogTail()}",
                deadline);
        }
    }

    /// <summary>Checks that all members have the same final state, and returns it with what clients and watches observed.</summary>
    public async Task<ObservedHistory> FinishAsync(TimeSpan deadline)
    {
        var responses = await Poll.UntilAsync("all members are at one revision", TryReadEverywhereAsync, cluster.LogTails, deadline);
        LastRevision = V3Json.RevisionOf(responses[0]);
        Assert.All(responses, response => Assert.Equal($"{responses[0]["kvs"]?.ToJsonString()}", $"{response["kvs"]?.ToJsonString()}"));
        var hashes = await Poll.UntilAsync("all have compacted alike", TryHashAsync, cluster.LogTails, deadline);
        Assert.Single(hashes.Distinct());
        return new ObservedHistory
        {
            Operations = [.. _history.ToHistory().Select(_leases.WithLeaseTtl)],
            Watches = [.. _watchers.SelectMany(watcher => watcher.ToWatches())],
            Stored = (responses[0]["kvs"]?.AsArray() ?? []).ToDictionary(
                key => V3Json.Text(key?["key"]), V3Json.StateOf, StringComparer.Ordinal),
            Expiries = [.. _watchers.SelectMany(watcher => watcher.Expiries.Select(seen => new ObservedExpiry(
                $"the v3 watch on {watcher.Member.Name}", seen.Key, seen.Value, microseconds(seen.Timestamp))))],
            RestartCount = _watchers.Sum(watcher => watcher.RestartCount),
        };
    }

    public void Dispose() => Array.ForEach(_clients, client => client.Dispose());

    private long Now() => microseconds(Stopwatch.GetTimestamp());

    /// <summary>Tries the final write. Returns the revision from its response, or null.</summary>
    private async Task<JsonNode?> TryWriteLastAsync()
    {
        var operation = new Operation
        {
            Client = "last",
            Key = V3ChaosKeys.Name(V3ChaosKeys.Last),
            Kind = OperationKind.Set,
            Value = "set last",
            InvokedAt = Now(),
            ReturnedAt = 0,
            Outcome = Outcome.Unknown,
        };
        var response = await TryCallAsync(
            cluster.Members[0], V3Json.Request("kv/put", V3Json.Put(operation.Key, operation.Value, lease: 0)));
        _history.Add(operation with
        {
            ReturnedAt = Now(),
            Outcome = response is null ? Outcome.Unknown : Outcome.Written(V3ChaosKeys.IndexOf(operation.Key, V3Json.RevisionOf(response))),
        });
        return response?["header"]?["revision"];
    }

    private async Task<JsonNode[]?> TryReadEverywhereAsync()
    {
        var responses = await Task.WhenAll(cluster.Members.Select(member => TryCallAsync(member, V3Json.ReadAll())));
        JsonNode[] found = [.. responses.OfType<JsonNode>()];
        return found.Length == responses.Length && found.Select(V3Json.RevisionOf).Distinct().Count() == 1 ? found : null;
    }

    private async Task<string[]?> TryHashAsync()
    {
        var (certificate, key) = cluster.Certificates!.FilesOf("root");
        var result = await ChildProcess.RunAsync(
            Installed.Find("etcdctl"),
            ["--endpoints", string.Join(',', cluster.Members.Select(member => member.Options.ClientUrl)), "endpoint", "hashkv",
                "-w", "json", "--cacert", cluster.Certificates.ClientAuthorityFile, "--cert", certificate,
                "--key", key, "--dial-timeout=2m", "--command-timeout=2m"],
            new Dictionary<string, string> { ["ETCDCTL_API"] = "3" });
        Assert.True(result.Status == 0, result.Output + result.Errors);
        JsonNode?[] hashes = [.. JsonNode.Parse(result.Output)!.AsArray().Select(hash => hash?["HashKV"])];
        Assert.Equal(cluster.Members.Count, hashes.Length);
        var isAlike = hashes.DistinctBy(hash => $"{hash?["compact_revision"]} {V3Json.RevisionOf(hash)}").Count() == 1;
        return isAlike ? [.. hashes.Select(hash => $"{hash?["hash"]}")] : null;
    }

    private async Task<JsonNode?> TryCallAsync(ProcessMember member, RawRequest request)
    {
        using var connections = new ClientConnections(cluster, new Random(options.Seed));
        return await _root.TryExchangeAsync(connections, member, request) is (_, { Status: 200 } response)
            ? V3Json.Parse(response.Body)
            : null;
    }
}
