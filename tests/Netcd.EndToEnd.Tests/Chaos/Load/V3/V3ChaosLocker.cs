using System.Text.Json.Nodes;
using Netcd.TestKit.Clusters;

namespace Netcd.EndToEnd.Tests.Chaos.Load.V3;

/// <summary>Takes one lock again and again through random members, each time with a new lease, and writes while it holds it.</summary>
internal sealed class V3ChaosLocker(ProcessCluster cluster, LockHistory history, ChaosLogin login, int seed)
{
    private const string Name = "/lock";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private readonly Random _random = new(seed);

    public async Task RunAsync(CancellationToken stop)
    {
        using var connections = new ClientConnections(cluster, new Random(seed));
        using var pace = new PeriodicTimer(Interval);
        while (!stop.IsCancellationRequested)
        {
            if (await CallAsync(connections, "lease/grant", new() { ["TTL"] = 2 }) is { } grant)
            {
                await ContendAsync(connections, V3Json.Number(grant["ID"]));
            }

            await pace.WaitForNextTickAsync(CancellationToken.None);
        }
    }

    private async Task<JsonNode?> CallAsync(ClientConnections connections, string method, JsonObject message) =>
        await login.TryExchangeAsync(connections, connections.Choose(), V3Json.Request(method, message)) is (_, { Status: 200 } response)
            ? V3Json.Parse(response.Body)
            : null;

    /// <summary>Reads the oldest key at the revision of the grant, and writes if the holder's key still exists.</summary>
    private static JsonObject WriteUnderLock(string key, ulong granted)
    {
        var readOldest = new JsonObject
        {
            ["request_range"] = new JsonObject
            {
                ["key"] = V3Json.Encode($"{Name}/"),
                ["range_end"] = V3Json.Encode($"{Name}0"),
                ["revision"] = granted,
                ["sort_order"] = "ASCEND",
                ["sort_target"] = "CREATE",
                ["limit"] = 1,
            },
        };
        return new JsonObject
        {
            ["compare"] = new JsonArray(new JsonObject { ["key"] = V3Json.Encode(key), ["target"] = "CREATE", ["result"] = "GREATER" }),
            ["success"] = new JsonArray(readOldest, new JsonObject { ["request_put"] = V3Json.Put("/locked", key, lease: 0) }),
            ["failure"] = new JsonArray(readOldest.DeepClone()),
        };
    }

    private async Task ContendAsync(ClientConnections connections, ulong lease)
    {
        if (await CallAsync(connections, "lock/lock", new() { ["name"] = V3Json.Encode(Name), ["lease"] = lease }) is not { } held)
        {
            return; // After a timeout, the closed connection cancels the call.
        }

        var (key, granted) = (V3Json.Text(held["key"]), V3Json.RevisionOf(held));
        if (await CallAsync(connections, "kv/txn", WriteUnderLock(key, granted)) is { } txn)
        {
            var oldest = txn["responses"]?[0]?["response_range"]?["kvs"]?[0];
            var written = txn["succeeded"] is null ? granted : V3Json.RevisionOf(txn);
            history.Add(new(key, granted, V3Json.Text(oldest?["key"]), V3Json.Number(oldest?["create_revision"]), written));
        }

        await (_random.Next(50) switch
        {
            0 => Task.CompletedTask, // Let the lease expire.
            < 10 => CallAsync(connections, "lease/revoke", new() { ["ID"] = lease }),
            _ => CallAsync(connections, "lock/unlock", V3Json.Key(key)),
        });
    }
}
