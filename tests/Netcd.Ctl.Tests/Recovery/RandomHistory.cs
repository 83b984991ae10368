using System.Text;
using System.Text.Json.Nodes;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>Sends a member random writes of both APIs and of its membership, and reads back all that clients can see.</summary>
internal sealed class RandomHistory(int seed)
{
    private const int KeyCount = 4;
    private const int LeaseCount = 3;

    private readonly Random _random = new(seed);
    private int _step;

    /// <summary>Keys with their indexes, users, roles, v3 keys with their revisions, the hash of their history, and leases.</summary>
    public static async Task<string> ReadStateAsync(ServerProcess member)
    {
        var keys = JsonNode.Parse((await member.GetAsync("/v2/keys/?recursive=true&sorted=true")).Body)!;
        RemoveRemainingTtls(keys["node"]!.AsObject());
        var range = await PostAsync(member, "kv/range", """{"key":"AA==","range_end":"AA=="}""");
        var state = new StringBuilder()
            .AppendLine(keys.ToJsonString())
            .AppendLine((await member.GetAsync("/v2/auth/users")).Body)
            .AppendLine((await member.GetAsync("/v2/auth/roles")).Body)
            .AppendLine(string.Join(' ', range["header"]!["revision"], range["kvs"]?.ToJsonString()))
            .AppendLine((await EtcdctlV3.RunAsync(member.Options, "endpoint", "hashkv")).Split(", ")[^1]);
        for (var id = 1; id <= LeaseCount; id++)
        {
            var lease = await PostAsync(member, "lease/timetolive", $$"""{"ID":{{id}}}""");
            state.AppendLine(string.Join(' ', "lease", id, lease["grantedTTL"]));
        }

        return state.ToString();
    }

    public static async Task<JsonNode> PostAsync(ServerProcess member, string method, string json) =>
        JsonNode.Parse((await SendJsonAsync(member, "POST", $"/v3/{method}", json)).Body)!;

    /// <summary>Sends writes, some of which the member refuses.</summary>
    public async Task WriteAsync(ServerProcess member, int count, bool withV3Keys)
    {
        for (var end = _step + count; _step < end; _step++)
        {
            await (_random.Next(5) switch
            {
                0 or 1 => WriteV2Async(member),
                2 => withV3Keys ? WriteV3Async(member) : WriteV2Async(member),
                3 => WriteLeaseAsync(member),
                _ => WriteClusterAsync(member),
            });
        }
    }

    private static Task<RawResponse> SendJsonAsync(ServerProcess member, string method, string target, string json) =>
        member.SendAsync(RawRequest.Create(method, target, [("Content-Type", "application/json")], json));

    private static void RemoveRemainingTtls(JsonObject node)
    {
        node.Remove("ttl"); // "expiration" stays.
        foreach (var child in node["nodes"]?.AsArray() ?? [])
        {
            RemoveRemainingTtls(child!.AsObject());
        }
    }

    private async Task WriteV2Async(ServerProcess member)
    {
        var key = $"/v2/keys/d{_random.Next(2)}/k{_random.Next(KeyCount)}";
        var index = JsonNode.Parse((await member.GetAsync(key)).Body)!["node"]?["modifiedIndex"];
        var (method, target) = _random.Next(8) switch
        {
            0 => ("POST", "/v2/keys/queue"),
            1 => ("PUT", $"{key}?ttl=3600"),
            2 => ("DELETE", $"{key}?prevIndex={index ?? 1}"),
            3 => ("PUT", $"{key}?prevIndex={_step + 1}"), // Mostly fails, and must fail in the copy too.
            _ => ("PUT", index is null ? key : $"{key}?prevIndex={index}"),
        };
        await member.SendAsync(RawRequest.WithForm(method, target, $"value={_step}"));
    }

    private async Task WriteV3Async(ServerProcess member)
    {
        var key = Convert.ToBase64String([(byte)('a' + _random.Next(KeyCount))]);
        var put = $$"""{"key":"{{key}}","value":"{{Convert.ToBase64String([(byte)_step])}}","lease":{{_random.Next(LeaseCount + 1)}}}""";
        var range = await PostAsync(member, "kv/range", $$"""{"key":"{{key}}"}""");
        var compare = $$"""{"key":"{{key}}","target":"MOD","mod_revision":{{range["kvs"]?[0]?["mod_revision"] ?? 0}}}""";
        var (method, json) = _random.Next(6) switch
        {
            0 => ("kv/deleterange", $$"""{"key":"{{key}}"}"""),
            1 => ("kv/compaction", $$"""{"revision":{{range["header"]!["revision"]}}}"""),
            2 or 3 => ("kv/txn", $$"""{"compare":[{{compare}}],"success":[{"request_put":{{put}}}]}"""),
            _ => ("kv/put", put),
        };
        await PostAsync(member, method, json);
    }

    private Task<JsonNode> WriteLeaseAsync(ServerProcess member) => _random.Next(4) == 0
        ? PostAsync(member, "lease/revoke", $$"""{"ID":{{1 + _random.Next(LeaseCount)}}}""")
        : PostAsync(member, "lease/grant", $$"""{"ID":{{1 + _random.Next(LeaseCount)}},"TTL":{{3600 + _step}}}""");

    private async Task WriteClusterAsync(ServerProcess member)
    {
        switch (_random.Next(8))
        {
            case 0:
                await SendJsonAsync(member, "PUT", $"/v2/auth/users/u{_step}", $$"""{"user":"u{{_step}}","password":"secret"}""");
                break;
            case 1 or 2:
                await SendJsonAsync(member, "PUT", $"/v2/auth/roles/r{_step}", $$"""{"role":"r{{_step}}"}""");
                break;
            default:
                var self = JsonNode.Parse((await member.GetAsync("/v2/members")).Body)!["members"]![0]!["id"];
                var updated = await SendJsonAsync(
                    member, "PUT", $"/v2/members/{self}", $$"""{"peerURLs":["{{member.Options.PeerUrl}}"]}""");
                Assert.True(updated.Status == 204, updated.Body);
                break;
        }
    }
}
