using System.Globalization;
using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.Chaos.Load.V3;
using Netcd.EndToEnd.Tests.Cluster.Mixed;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Chaos.Load;

/// <summary>A load of both APIs at full speed, on keys of its own, with watches, expiry and ever new connections.</summary>
internal sealed class SoakLoad(ProcessCluster cluster)
{
    private const int Clients = 8;
    private const int Keys = 5000;
    private const long FirstLease = 1_000_000_000;

    // A member's memory grows for about this many requests, however long they take on a busy machine.
    private const int WarmUpRequests = 200_000;

    private readonly TaskCompletionSource _warmedUp = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _requests;

    /// <summary>Warms the members up, goes on while it measures, deletes its keys, and returns the number of requests.</summary>
    public async Task<int> RunAsync(Func<Task> measure)
    {
        var measuring = MeasureAsync();
        await Task.WhenAll(Enumerable.Range(0, Clients).Select(seed => WorkAsync(seed, until: measuring)));
        await measuring;
        await (await cluster.Members[0].AsAsync("app")).CallAsync("kv/deleterange", AllKeys().ToJsonString());
        var deleted = await cluster.Members[0].SendAsync(RawRequest.Create("DELETE", "/v2/keys/soak?recursive=true", [], body: null));
        Assert.Equal(200, deleted.Status);
        return _requests;

        async Task MeasureAsync()
        {
            await _warmedUp.Task;
            await measure();
        }
    }

    private async Task WorkAsync(int seed, Task until)
    {
        var (random, isV3, requests) = (new Random(seed), seed >= Clients / 2, 0);
        while (!until.IsCompleted)
        {
            var client = await cluster.Members[random.Next(cluster.Members.Count)].AsAsync("app");
            using var connection = await client.ConnectAsync();
            using var watch = await client.ConnectAsync();
            var v2Watch = RawRequest.Get($"/v2/keys/soak?wait=true&recursive=true{(seed % 2 == 0 ? "&stream=true" : "")}");
            await watch.SendAsync((isV3 ? client.Request("watch", $$"""{"create_request":{{AllKeys()}}}""") : v2Watch).Bytes);
            for (var i = 0; i < 500 && !until.IsCompleted; i++, requests++)
            {
                var response = await connection.ExchangeAsync(
                    isV3 ? NextV3(random, seed, requests).WithHeader("Authorization", client.Token!) : NextV2(random));
                Assert.True(response.Status is 200 or 201 or 404 or 412, $"{response.Status} {response.Body}");
                if (Interlocked.Increment(ref _requests) == WarmUpRequests)
                {
                    _warmedUp.SetResult();
                }
            }
        }
    }

    private static JsonObject AllKeys() => new() { ["key"] = V3Json.Encode("/soak/"), ["range_end"] = V3Json.Encode("/soak0") };

    /// <summary>Each hundredth request grants the lease of the following ones, and lets it expire.</summary>
    private static RawRequest NextV3(Random random, int client, int number)
    {
        var lease = FirstLease + ((number / 100L) * Clients) + client;
        var key = string.Create(CultureInfo.InvariantCulture, $"/soak/{random.Next(Keys)}");
        var value = new string('v', random.Next(400));
        return random.Next(10) switch
        {
            _ when number % 100 == 0 => V3Json.Request("lease/grant", new() { ["ID"] = lease, ["TTL"] = random.Next(2, 10) }),
            0 or 1 or 2 => V3Json.Request("kv/put", V3Json.Put(key, value, lease: 0)),
            3 or 4 => V3Json.Request("kv/put", V3Json.Put(key, value, lease)),
            5 => V3Json.Request("lease/keepalive", new() { ["ID"] = lease }),
            6 => V3Json.Request("kv/deleterange", V3Json.Key(key)),
            7 when random.Next(50) == 0 => V3Json.Request("kv/range", AllKeys()),
            _ => V3Json.Request("kv/range", V3Json.Key(key)),
        };
    }

    private static RawRequest NextV2(Random random)
    {
        var key = string.Create(CultureInfo.InvariantCulture, $"/v2/keys/soak/{random.Next(20)}/{random.Next(Keys / 20)}");
        var value = new string('v', random.Next(400));
        return random.Next(10) switch
        {
            0 or 1 or 2 => RawRequest.WithForm("PUT", key, "value=" + value),
            3 or 4 => RawRequest.WithForm("PUT", key, $"value={value}&ttl={random.Next(1, 10)}"),
            5 => RawRequest.WithForm("PUT", key, $"value={value}&prevExist=true"),
            6 => RawRequest.Create("DELETE", key, headers: [], body: null),
            7 when random.Next(50) == 0 => RawRequest.Get("/v2/keys/soak?recursive=true"),
            8 => RawRequest.Get(key + "?quorum=true"),
            _ => RawRequest.Get(key),
        };
    }
}
