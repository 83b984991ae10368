using System.Text.Json;
using Netcd.EndToEnd.Tests.Chaos.Load.V3;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>Fills a log with drawn writes of every kind. Many are refused, and none is one on which etcds disagree.</summary>
/// <remarks>The role <c>app</c> gets keys and prefixes with the same start, and has a size at which their order matters.</remarks>
internal sealed class DrawnLog(SeededRandom random)
{
    private static readonly string[] Services = ["/web", "/db", "/mail", "/auth", "/queue", "/cache", "/shop", "/log", "/pay", "/cron"];

    /// <summary>Sends so many requests through each running member.</summary>
    public async Task AppendAsync(ProcessCluster cluster, int count)
    {
        foreach (var member in cluster.Reachable)
        {
            if (random.OneIn(4))
            {
                await (await member.AsAsync("root")).CallAsync("auth/disable");
                await member.CallAsync("auth/enable", "{}");
            }

            var root = await member.AsAsync("root");
            var app = await member.AsAsync("app");
            for (var i = 0; i < count; i++)
            {
                await (random.Below(20) switch
                {
                    < 7 => SendAsync(root, ("auth/role/grant", new { name = "app", perm = NextPermission() })),
                    < 10 => SendAsync(root, NextAuthChange()),
                    < 17 => random.OneIn(3) ? SendAsync(root, NextWrite(mayRead: true)) : SendAsync(app, NextWrite(mayRead: false)),
                    < 19 => member.SendAsync(NextV2Write()),
                    _ => MaintainAsync(root),
                });
            }
        }
    }

    private static async Task SendAsync(V3GatewayClient client, (string Method, object Body) request) =>
        await client.SendAsync(request.Method, JsonSerializer.Serialize(request.Body));

    private async Task MaintainAsync(V3GatewayClient root)
    {
        await SendAsync(root, ("kv/compaction", new { revision = await root.PutAsync("compacted", "") - 1 }));
        await root.CallAsync("maintenance/alarm", """{"action":"ACTIVATE","memberID":1,"alarm":"NOSPACE"}""");
        await SendAsync(root, ("kv/put", NextPut()));
        await root.CallAsync("maintenance/alarm", """{"action":"DEACTIVATE","memberID":1,"alarm":"NOSPACE"}""");
    }

    private (string, object) NextAuthChange()
    {
        var name = random.Pick(["u", "v"]);
        var (key, end) = NextRange();
        return random.Below(14) switch
        {
            < 2 => ("auth/user/add", new { name, password = "first" }),
            < 4 => ("auth/role/add", new { name }),
            < 6 => ("auth/user/grant", new { user = random.Pick([name, "app"]), role = name }),
            6 => ("auth/user/changepw", new { name, password = "second" }),
            7 => ("auth/user/revoke", new { name, role = name }),
            8 => ("auth/user/delete", new { name }),
            9 => ("auth/role/delete", new { role = name }),
            10 => ("auth/role/grant", new { name, perm = NextPermission() }),
            _ => ("auth/role/revoke", new { role = "app", key, range_end = end }),
        };
    }

    /// <param name="mayRead">
    /// Whether a transaction may have top-level ranges. Only the etcd member that has received it checks the permission for those.
    /// </param>
    private (string, object) NextWrite(bool mayRead) => random.Below(12) switch
    {
        < 5 => ("kv/put", NextPut()),
        < 8 => ("kv/txn", NextTxn(mayRead)),
        8 => ("kv/deleterange", NextKeys()),
        < 11 => ("lease/grant", new { ID = 1 + random.Below(3), TTL = 10_000 + random.Below(100) }),
        _ => ("lease/revoke", new { ID = 1 + random.Below(3) }),
    };

    private object NextTxn(bool mayRead) => new
    {
        compare = new[] { new { key = NextKey(), target = "VERSION", version = random.Below(2) } },
        success = new[] { NextOperation(mayRead), NextOperation(mayRead) },
        failure = new[] { NextOperation(mayRead) },
    };

    private object NextOperation(bool mayRead) => random.Below(8) switch
    {
        0 => new { request_txn = NextTxn(mayRead: true) },
        1 when mayRead => new { request_range = NextKeys() },
        2 => new { request_delete_range = NextKeys() },
        _ => new { request_put = NextPut() },
    };

    private object NextPut() => new
    {
        key = NextKey(),
        value = V3Json.Encode($"{random.Next()}"),
        lease = random.OneIn(3) ? 1 + random.Below(3) : 0,
        prev_kv = random.OneIn(4),
    };

    private object NextPermission()
    {
        var (key, end) = NextRange();
        return new { permType = random.Pick(["READ", "WRITE", "READWRITE"]), key, range_end = end };
    }

    private object NextKeys()
    {
        var (key, end) = NextRange();
        return new { key, range_end = end };
    }

    private (string Key, string End) NextRange()
    {
        var service = random.Pick(Services);
        return (V3Json.Encode(service), random.OneIn(2) ? "" : V3Json.Encode($"{service}0"));
    }

    private string NextKey() => V3Json.Encode(random.Pick(Services) + random.Pick(["", "/a", "/b"]));

    private RawRequest NextV2Write()
    {
        var directory = $"/v2/keys/d{random.Below(3)}";
        return random.Below(6) switch
        {
            0 => RawRequest.WithForm("POST", directory, "value=next"),
            1 => RawRequest.WithForm("DELETE", $"{directory}?recursive=true", ""),
            2 => RawRequest.WithForm("PUT", $"{directory}/k?prevValue=0", "value=swapped"),
            _ => RawRequest.WithForm("PUT", $"{directory}/k", $"value={random.Below(2)}"),
        };
    }
}
