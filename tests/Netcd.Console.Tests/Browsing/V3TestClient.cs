using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Console.Tests.Browsing;

/// <summary>Another v3 client, beside the page. Each character of a key or value is one byte.</summary>
internal sealed class V3TestClient(ServerProcess server, string? token = null)
{
    /// <summary>Encodes an object as the Kubernetes API server stores it.</summary>
    public static string KubernetesObject(string kind, string space, string name, string metadata = "", string fields = "") =>
        "k8s\0" + Field(1, Field(1, "v1") + Field(2, kind)) + Field(2, Field(1, Field(1, name) + Field(3, space) + metadata) + fields);

    /// <summary>Encodes a length-delimited protobuf field.</summary>
    public static string Field(int number, string content) => Varint((number << 3) | 2) + Varint(content.Length) + content;

    public Task<JsonNode> CallAsync(string path, object request) => server.CallAsync(path, JsonSerializer.Serialize(request), token);

    /// <returns>The revision of the put.</returns>
    public async Task<long> PutAsync(string key, string value, long lease = 0) =>
        NumberOf((await CallAsync("kv/put", new { key = Bytes(key), value = Bytes(value), lease }))["header"]!["revision"]);

    /// <summary>Writes many keys, in transactions.</summary>
    public Task PutAllAsync(IEnumerable<string> keys) => Parallel.ForEachAsync(
        keys.Chunk(128), new ParallelOptions { MaxDegreeOfParallelism = 8 }, async (chunk, _) => await CallAsync(
            "kv/txn", new { success = chunk.Select(key => new { request_put = new { key = Bytes(key), value = Bytes("value") } }) }));

    public Task DeleteAsync(string key, string end = "") => CallAsync("kv/deleterange", new { key = Bytes(key), range_end = Bytes(end) });

    /// <summary>Returns null if the key does not exist.</summary>
    public async Task<string?> ValueAsync(string key) => await FindAsync(key) is { } found
        ? Encoding.Latin1.GetString(Convert.FromBase64String($"{found["value"]}"))
        : null;

    public async Task<long> LeaseOfAsync(string key) => NumberOf((await FindAsync(key))!["lease"]);

    public async Task<long> GrantAsync(long ttl) => NumberOf((await CallAsync("lease/grant", new { TTL = ttl }))["ID"]);

    /// <summary>Adds a user with the password <c>x</c>, and a role with these permissions.</summary>
    public async Task AddUserAsync(string name, string role, params (string Type, string Key, string End)[] permissions)
    {
        await CallAsync("auth/role/add", new { name = role });
        foreach (var (type, key, end) in permissions)
        {
            var perm = new { permType = type, key = Bytes(key), range_end = Bytes(end) };
            await CallAsync("auth/role/grant", new { name = role, perm });
        }

        await CallAsync("auth/user/add", new { name, password = "x" });
        await CallAsync("auth/user/grant", new { user = name, role });
    }

    public async Task<V3TestClient> LogInAsync(string name, string password) =>
        new(server, $"{(await CallAsync("auth/authenticate", new { name, password }))["token"]}");

    public static byte[] Bytes(string text) => Encoding.Latin1.GetBytes(text);

    private static string Varint(long value) => value < 0x80 ? $"{(char)value}" : (char)((value & 0x7f) | 0x80) + Varint(value >> 7);

    private static long NumberOf(JsonNode? node) => node is null ? 0 : JsonSerializer.Deserialize<long>($"{node}");

    private async Task<JsonNode?> FindAsync(string key) => (await CallAsync("kv/range", new { key = Bytes(key) }))["kvs"]?[0];
}
