using System.Text.Json.Nodes;
using Netcd.EndToEnd.Tests.Chaos.Load.V3;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Clients;

/// <summary>Calls the v3 API of one server over JSON, which etcd and netcd serve alike.</summary>
/// <param name="Server">The server's address.</param>
/// <param name="Token">The token to send; null for none.</param>
internal sealed record V3GatewayClient(ServerOptions Server, string? Token = null)
{
    /// <summary>The range of all keys, as the members of a JSON object.</summary>
    public const string AllKeys = "\"key\":\"AA==\",\"range_end\":\"AA==\"";

    public Task<RawConnection> ConnectAsync() => Server.ClientTls is { } tls
        ? RawConnection.OpenAsync(Server.Address, Server.ClientPort, tls)
        : RawConnection.OpenAsync(Server.Address, Server.ClientPort);

    public RawRequest Request(string method, string json) => V3Gateway.Request(method, json, Token);

    public async Task<RawResponse> SendAsync(string method, string json)
    {
        using var connection = await ConnectAsync();
        return await connection.ExchangeAsync(Request(method, json));
    }

    /// <summary>Makes a call that must succeed.</summary>
    public async Task<JsonNode> CallAsync(string method, string json = "{}")
    {
        var response = await SendAsync(method, json);
        Assert.True(response.Status == 200, $"{method} at {Server.Name}: {response.Status} {response.Body}");
        return V3Json.Parse(response.Body);
    }

    public async Task<V3GatewayClient> LogInAsync(string user, string password) =>
        this with { Token = $"{(await (this with { Token = null }).CallAsync("auth/authenticate", Login(user, password)))["token"]}" };

    /// <summary>Returns the revision of the put.</summary>
    public async Task<ulong> PutAsync(string key, string value, long lease = 0) =>
        V3Json.RevisionOf(await CallAsync("kv/put", V3Json.Put(key, value, lease).ToJsonString()));

    /// <summary>Returns a key's value by a linearizable read; null if it is missing.</summary>
    public async Task<string?> GetAsync(string key) =>
        (await CallAsync("kv/range", V3Json.Key(key).ToJsonString()))["kvs"]?[0] is { } found ? V3Json.Text(found["value"]) : null;

    /// <summary>Returns the hash of the keys and the compacted revision, after a linearizable read. 0 is the newest revision.</summary>
    public async Task<string> HashAsync(ulong revision = 0)
    {
        await GetAsync("any");
        using var connection = await RawConnection.OpenAsync(Server.Address, Server.PeerPort);
        var response = await connection.ExchangeAsync(RawRequest.Create("GET", "/members/hashkv", [], $$"""{"revision":{{revision}}}"""));
        Assert.True(response.Status == 200, $"hashkv at {Server.Name}: {response.Status} {response.Body}");
        var hash = V3Json.Parse(response.Body);
        return $"{hash["hash"]} compacted at {hash["compact_revision"]}";
    }

    public static string Login(string user, string password) => new JsonObject { ["name"] = user, ["password"] = password }.ToJsonString();
}
