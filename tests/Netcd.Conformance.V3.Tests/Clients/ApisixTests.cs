using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;
using static Netcd.TestKit.Clusters.V3Gateway;

namespace Netcd.Conformance.V3.Tests.Clients;

/// <summary>
/// Replays the requests of the APISIX gateway: JSON on a keep-alive connection, and a watch that is read chunk by chunk on another.
/// </summary>
public sealed class ApisixTests
{
    private static readonly string Route = Base64("/apisix/routes/1");
    private static readonly string Routes = $"\"key\":\"{Base64("/apisix/routes")}\",\"range_end\":\"{Base64("/apisix/routet")}\"";

    private static readonly (string Path, string Json)[] Reads =
    [
        ("/v3/kv/range", $$"""
            {{{Routes}},"limit":0,"revision":0,"sort_order":0,"sort_target":0,"serializable":false,"keys_only":false,"count_only":false,
            "min_mod_revision":0,"max_mod_revision":0,"min_create_revision":0,"max_create_revision":0}
            """),
        ("/v3/lease/grant", """{"TTL":600,"ID":4711}"""),
        ("/v3/lease/keepalive", """{"ID":"4711"}"""),
        ("/v3/lease/leases", ""),
        ("/v3/kv/deleterange", $$"""{"key":"{{Base64("/apisix/routes/absent")}}"}"""),
    ];

    /// <summary>Each of these causes one watch event.</summary>
    private static readonly (string Path, string Json)[] Changes =
    [
        ("/v3/kv/put", $$"""{"value":"{{Base64("init_dir")}}", "key":"{{Base64("/apisix/routes/")}}"}"""),
        ("/v3/kv/put", $$"""{"prev_kv":true,"key":"{{Route}}","value":"{{Base64("a")}}"}"""),
        ("/v3/kv/txn", $$$"""
            {"compare":[{"key":"{{{Route}}}","target":"MOD","result":"EQUAL","mod_revision":3}],
            "success":[{"requestPut":{"key":"{{{Route}}}","value":"{{{Base64("b")}}}","lease":"4711"}}]}
            """),
        ("/v3/kv/lease/revoke", """{"ID":"4711"}"""),
    ];

    [Fact]
    public async Task APISIX_requests_get_the_same_responses_as_from_etcd()
    {
        using var directory = new TemporaryDirectory();
        using var etcd = await V3Server.StartEtcdAsync(directory.Child("etcd"));
        using var netcd = await V3Server.StartNetcdAsync(directory.Child("netcd"), snapshotCount: 100);

        var expected = await ReplayAsync(etcd);
        var actual = await ReplayAsync(netcd);

        Assert.Equal(expected, actual);
    }

    private static async Task<List<string>> ReplayAsync(V3Server server)
    {
        using var keepAlive = await ConnectAsync(server);
        using var watch = await ConnectAsync(server);
        List<string> responses = [.. await WatchAsync(watch, $$$"""{"create_request":{{{{Routes}}}}}""")];
        foreach (var (path, json) in Reads)
        {
            responses.Add(await PostAsync(keepAlive, path, json));
        }

        foreach (var (path, json) in Changes)
        {
            responses.Add(await PostAsync(keepAlive, path, json));
            responses.Add(await ReadLineAsync(watch));
        }

        responses.Add(await PostAsync(keepAlive, "/v3/kv/compaction", """{"revision":4}"""));
        using var late = await ConnectAsync(server);
        responses.AddRange(await WatchAsync(late, $$$"""{"create_request":{{{{Routes}}},"start_revision":2}}"""));
        responses.Add(await ReadLineAsync(late)); // The revision is compacted, so the client has to reload everything.
        return responses;
    }

    private static Task<RawConnection> ConnectAsync(V3Server server) => RawConnection.OpenAsync(new Uri(server.ClientUrl).Port);

    private static async Task<string> PostAsync(RawConnection connection, string path, string json)
    {
        var response = await connection.ExchangeAsync(Post(path, json));
        Assert.True(connection.IsOpen);
        return $"{response.Status} {V3Server.WithoutIds(response.Body)}";
    }

    /// <summary>Starts a watch. Returns the status, content type and first line of the streaming response.</summary>
    private static async Task<string[]> WatchAsync(RawConnection connection, string json)
    {
        await connection.SendAsync(Post("/v3/watch", json).Bytes);
        var head = await connection.ReadHeadAsync();
        return [head.StatusLine, $"{head.Header("Content-Type")}", await ReadLineAsync(connection)];
    }

    /// <summary>Reads one chunk, which must be a complete line.</summary>
    private static async Task<string> ReadLineAsync(RawConnection watch)
    {
        var chunk = await watch.ReadChunkAsync();
        Assert.EndsWith("}\n", chunk, StringComparison.Ordinal);
        return V3Server.WithoutIds(chunk!);
    }

    private static RawRequest Post(string path, string json) => RawRequest.Create("POST", path, headers: [], json);
}
