using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Histories;

namespace Netcd.EndToEnd.Tests.Chaos.Load.V3;

/// <summary>A v3 client that sends sequential operations to random members and records the results.</summary>
/// <remarks>Each value starts with the kind of write that set it, because watch events do not include that.</remarks>
internal sealed class V3ChaosClient(
    ProcessCluster cluster, HistoryRecorder history, LeaseDeadlineTracker leases, Func<long> now, int number, int seed) : IDisposable
{
    private const int MaxLeasesPerClient = 1_000_000;

    /// <summary>The number of revisions that a compaction keeps, which is how far a watch can fall behind.</summary>
    private const ulong RevisionsKept = 1000;

    private readonly string _name = string.Create(CultureInfo.InvariantCulture, $"v{number}");
    private readonly Random _random = new(seed);
    private readonly ClientConnections _connections = new(cluster, new Random(seed));
    private readonly Dictionary<string, ulong> _lastSeen = new(StringComparer.Ordinal); // The last seen revision of each key.
    private ulong _revision;
    private long _lease;
    private int _count;

    public required ChaosLogin App { get; init; }

    /// <summary>The user that compacts.</summary>
    public required ChaosLogin Root { get; init; }

    /// <summary>True in a mixed cluster: an etcd that was paused as the leader revokes leases early.</summary>
    public required bool MayLoseLeasesEarly { get; init; }

    /// <summary>Runs until canceled, starting at most one operation per <paramref name="interval"/>.</summary>
    public async Task RunAsync(TimeSpan interval, CancellationToken stop)
    {
        using var pace = new PeriodicTimer(interval);
        while (!stop.IsCancellationRequested)
        {
            await (_random.Next(40) switch
            {
                < 12 => ReadAsync(V3ChaosKeys.Name(_random.Next(V3ChaosKeys.Last))),
                < 18 => PutAsync(V3ChaosKeys.Pick(_random), lease: 0),
                < 26 => TransactAsync(),
                < 30 => DeleteAsync(V3ChaosKeys.Pick(_random)),
                < 32 => GrantAsync(),
                < 35 when _lease != 0 => RenewAsync(),
                < 39 when _lease != 0 => PutAsync(V3ChaosKeys.PickWithLease(_random), _lease),
                _ => CompactAsync(),
            });
            await pace.WaitForNextTickAsync(CancellationToken.None);
        }
    }

    public void Dispose() => _connections.Dispose();

    private async Task ReadAsync(string key)
    {
        var operation = Begin(key, OperationKind.Get);
        var (isSent, response, _) = await CallAsync("kv/range", V3Json.Key(key));
        Record(operation, isSent, response is null ? Outcome.Unknown : OutcomeOfRange(response, OutcomeKind.Done));
    }

    private async Task PutAsync(string key, long lease)
    {
        var operation = BeginWrite(key, OperationKind.Set);
        if (lease != 0)
        {
            leases.Attach(operation.Value!, lease); // Every write has a value.
        }

        var (isSent, response, status) = await CallAsync("kv/put", V3Json.Put(key, operation.Value!, lease));
        var isRejected = status == 404; // The lease has expired.
        _lease = isRejected ? 0 : _lease;
        Record(operation, isSent && !isRejected, response is null ? Outcome.Unknown : Written(key, response, response["prev_kv"]));
    }

    /// <summary>Runs a transaction that writes two keys if the first has its last seen revision, and reads that key otherwise.</summary>
    private async Task TransactAsync()
    {
        var (key, other) = V3ChaosKeys.PickTwo(_random);
        var seenRevision = _lastSeen.GetValueOrDefault(key);
        var first = BeginWrite(key, seenRevision == 0 ? OperationKind.Create : OperationKind.CompareAndSwap) with
        {
            PreviousIndex = V3ChaosKeys.IndexOf(key, seenRevision),
        };
        var second = BeginWrite(other, OperationKind.Set);
        var (isSent, response, _) = await CallAsync("kv/txn", new JsonObject
        {
            ["compare"] = new JsonArray(new JsonObject
            {
                ["key"] = V3Json.Key(key)["key"]?.DeepClone(),
                ["target"] = "MOD",
                ["result"] = "EQUAL",
                ["mod_revision"] = seenRevision,
            }),
            ["success"] = new JsonArray(
                new JsonObject { ["request_put"] = V3Json.Put(key, first.Value!, lease: 0) },
                new JsonObject { ["request_put"] = V3Json.Put(other, second.Value!, lease: 0) }),
            ["failure"] = new JsonArray(new JsonObject { ["request_range"] = V3Json.Key(key) }),
        });
        if (response is null)
        {
            Record(first, isSent, Outcome.Unknown);
            Record(second, isSent, Outcome.Unknown);
        }
        else if (response["succeeded"]?.GetValue<bool>() == true)
        {
            Record(first, isSent, Written(key, response, response["responses"]?[0]?["response_put"]?["prev_kv"]));
            Record(second, isSent, Written(other, response, response["responses"]?[1]?["response_put"]?["prev_kv"]));
        }
        else
        {
            var range = response["responses"]?[0]?["response_range"]
                ?? throw new FormatException($"Not a range: {response.ToJsonString()}");
            range["header"] = response["header"]?.DeepClone();
            Record(first, isSent, OutcomeOfRange(range, seenRevision == 0 ? OutcomeKind.AlreadyExists : OutcomeKind.CompareFailed));
        }
    }

    private async Task DeleteAsync(string key)
    {
        var operation = Begin(key, OperationKind.Delete);
        var deletion = V3Json.Key(key);
        deletion["prev_kv"] = true;
        var (isSent, response, _) = await CallAsync("kv/deleterange", deletion);
        Record(
            operation,
            isSent,
            response is null ? Outcome.Unknown
            : V3Json.Number(response["deleted"]) > 0 ? Written(key, response, response["prev_kvs"]?[0])
            : Missing(response));
        _lastSeen.Remove(key);
    }

    private async Task GrantAsync()
    {
        var (sentAt, lease) = (now(), ((number + 1L) * MaxLeasesPerClient) + ++_count);
        var grant = new JsonObject { ["ID"] = lease, ["TTL"] = _random.Next(1, LeaseDeadlineTracker.MaxTtlSeconds) };
        leases.Add(lease, sentAt, seconds: 0);
        if (await CallAsync("lease/grant", grant) is { Response: { } response })
        {
            leases.Add(lease, sentAt, V3Json.Number(response["TTL"]));
            _lease = lease;
        }
    }

    private async Task RenewAsync()
    {
        var (sentAt, until) = (now(), leases.GuaranteedUntil(_lease));
        if (await CallAsync("lease/keepalive", new JsonObject { ["ID"] = _lease }) is not { Response: { } response }
            || response["error"] is not null)
        {
            return;
        }

        if (V3Json.Number(response["result"]?["TTL"]) is > 0 and var seconds)
        {
            leases.Add(_lease, sentAt, seconds);
            return;
        }

        if (now() < until && !MayLoseLeasesEarly)
        {
            throw new InvalidDataException(
                $"Lease {_lease} was said to be over before {now()}, and was to last until {until}: {response.ToJsonString()}");
        }

        _lease = 0;
    }

    private async Task CompactAsync()
    {
        if (_revision > RevisionsKept)
        {
            await CallAsync("kv/compaction", new JsonObject { ["revision"] = _revision - RevisionsKept });
        }
    }

    /// <returns>Whether the request was sent, and the response unless it is an error. After most errors the outcome is unknown.</returns>
    private async Task<(bool IsSent, JsonNode? Response, int Status)> CallAsync(string method, JsonObject message)
    {
        var login = method == "kv/compaction" ? Root : App;
        var (isSent, response) = await login.TryExchangeAsync(_connections, _connections.Choose(), V3Json.Request(method, message));
        var json = response?.Status == 200 ? V3Json.Parse(response.Body) : null;
        _revision = Math.Max(_revision, V3Json.RevisionOf(json));
        return (isSent, json, response?.Status ?? 0);
    }

    private Operation Begin(string key, OperationKind kind) => new()
    {
        Client = _name,
        Key = key,
        Kind = kind,
        InvokedAt = now(),
        ReturnedAt = 0,
        Outcome = Outcome.Unknown,
    };

    private Operation BeginWrite(string key, OperationKind kind)
    {
        var operation = Begin(key, kind) with { Value = "" };
        return operation with
        {
            Value = string.Create(CultureInfo.InvariantCulture, $"{WatchedEvent.Of(operation).Action} {_name}-{++_count}"),
        };
    }

    private void Record(Operation operation, bool isSent, Outcome outcome)
    {
        if (isSent)
        {
            history.Add(operation with { ReturnedAt = now(), Outcome = outcome });
        }
    }

    private Outcome Written(string key, JsonNode response, JsonNode? previous)
    {
        var revision = V3Json.RevisionOf(response);
        _lastSeen[key] = revision;
        return Outcome.Written(V3ChaosKeys.IndexOf(key, revision)) with { Before = V3Json.StateOf(previous) };
    }

    private Outcome OutcomeOfRange(JsonNode range, OutcomeKind ifFound)
    {
        if (range["kvs"]?[0] is not { } found)
        {
            return Missing(range);
        }

        _lastSeen[V3Json.Text(found["key"])] = V3Json.Number(found["mod_revision"]);
        return new Outcome
        {
            Kind = ifFound,
            Before = V3Json.StateOf(found),
            StoreIndex = V3ChaosKeys.LastIndexOf(V3Json.RevisionOf(range)),
        };
    }

    private static Outcome Missing(JsonNode response) =>
        Outcome.Missing() with { StoreIndex = V3ChaosKeys.LastIndexOf(V3Json.RevisionOf(response)) };
}
