using System.Security.Cryptography;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>netcd responds to <c>/members/hashkv</c> and <c>/downgrade/enabled</c> as etcd does, and compares hashes with it.</summary>
[Collection(ClusterCollection.Name)]
public sealed class PeerHashTests
{
    private static readonly string[] Bodies =
    [
        "{}", "null", "", "x", "[]", """{"revision":"2"}""", """{"revision":2.0}""", """{"Revision":3,"other":1,"revision":null}""",
        .. Enumerable.Range(-1, 12).Select(static revision => $$"""{"revision":{{revision}}}"""),
    ];

    [Fact]
    public async Task The_peer_port_responds_as_that_of_etcd_3_5_before_and_after_compactions()
    {
        await using var etcd = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(ServerProgram.Etcd35, members: 1));
        await using var netcd = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(TestServers.Netcd, members: 2));
        ProcessMember[] both = [etcd.Members[0], netcd.Members[0]];
        (string Method, string Json)[] steps =
        [
            ("kv/put", """{"key":"YQ==","value":"MQ=="}"""), ("kv/put", """{"key":"Yg==","value":"MQ=="}"""),
            ("kv/deleterange", """{"key":"YQ=="}"""), ("kv/put", """{"key":"Yw==","value":"MQ=="}"""),
            ("kv/compaction", """{"revision":4,"physical":true}"""), ("kv/put", """{"key":"Yg==","value":"Mg=="}"""),
            ("kv/put", """{"key":"Yg==","value":"Mw=="}"""), ("kv/compaction", """{"revision":7,"physical":true}"""),
            ("kv/deleterange", """{"key":"AA==","range_end":"AA=="}"""),
        ];

        foreach (var (method, json) in steps)
        {
            await Task.WhenAll(both.Select(member => member.CallAsync(method, json)));
            foreach (var body in Bodies)
            {
                await AssertSameAsync(both, "GET", "/members/hashkv", body);
            }
        }

        await AssertSameAsync(both, "POST", "/members/hashkv", "{}");
        await AssertSameAsync(both, "GET", "/members/hashkv", "{}", ("X-Etcd-Cluster-ID", "1"));
        await AssertSameAsync(both, "GET", "/downgrade/enabled", "");
        await AssertSameAsync(both, "POST", "/downgrade/enabled", "");
    }

    /// <summary>The etcd that is asked rejects a transaction with a future range, while the other members apply its put.</summary>
    [Fact]
    public async Task A_real_drift_is_reported_unasked_and_an_etcd_leader_raises_the_alarm_only_then()
    {
        var checking = TestServers.Etcd with { Arguments = [.. TestServers.Etcd.Arguments, "--experimental-corrupt-check-time=300ms"] };
        await using var cluster = await ProcessCluster.StartAsync(new ProcessClusterOptions { Programs = [checking, TestServers.Netcd] });
        var (etcd, netcd) = (cluster.Members[0], cluster.Members[1]);
        await cluster.MoveLeaderAsync(etcd);
        await etcd.PutV3Async("k", "v");
        await WaitForMetricAsync(netcd, $"netcd_hash_compared_revision{{To=\"{etcd.Id}\"}} 2");
        await etcd.WaitForLogAsync("finished peer corruption check");
        await etcd.PutV3Async("k", "no alarm yet");

        await cluster.MoveLeaderAsync(netcd);
        Assert.Null(await etcd.TryCallAsync(
            "kv/txn", """{"success":[{"request_range":{"key":"aw==","revision":99}},{"request_put":{"key":"eA=="}}]}"""));
        await netcd.PutV3Async("k", "at different revisions");
        await WaitForMetricAsync(netcd, $"netcd_hash_mismatch{{To=\"{etcd.Id}\"}} 1");
        await netcd.WaitForLogAsync($"DATA INCONSISTENCY: the v3 keys of member {etcd.Id}");
        await netcd.PutV3Async("k", "still no alarm");

        await cluster.MoveLeaderAsync(etcd);
        await etcd.WaitForLogAsync("alarm CORRUPT raised");
        Assert.Null(await netcd.TryCallAsync("kv/put", """{"key":"aw=="}"""));

        // The initial check refuses to take over the etcd that differs, and leaves its directory alone.
        await etcd.StopAsync();
        var files = HashFiles(etcd.Options.DataDir);
        etcd.LaunchAs(TestServers.Netcd with { Arguments = ["--feature-gates=InitialCorruptCheck=true"] });
        Assert.Equal(1, await etcd.WaitForExitAsync());
        Assert.Contains($"{etcd.Id} found data inconsistency with peers", etcd.Log, StringComparison.Ordinal);
        Assert.Equal(files, HashFiles(etcd.Options.DataDir));
    }

    private static Dictionary<string, string> HashFiles(string directory) =>
        Directory.EnumerateFiles(directory, "*", SearchOption.AllDirectories)
            .ToDictionary(static path => path, static path => Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(path))));

    private static Task<string> WaitForMetricAsync(ProcessMember member, string sample) => Poll.UntilAsync(
        sample, async () => (await member.GetAsync("/metrics")).Body.Split('\n').FirstOrDefault(line => line == sample), member.LogTail);

    private static async Task AssertSameAsync(
        ProcessMember[] both, string method, string path, string body, params (string, string)[] headers)
    {
        var responses = await Task.WhenAll(both.Select(async member =>
        {
            var response = await QueryAsync(member, method, path, body, headers);
            return $"{method} {path} {body}: {response.Status} {response.Body} {response.Header("Content-Type")} "
                + $"{response.Header("Allow")} {response.Header("X-Etcd-Cluster-Id") == member.ClusterId}";
        }));
        Assert.Equal(responses[0], responses[1]);
    }

    private static async Task<RawResponse> QueryAsync(
        ProcessMember member, string method, string path, string body, params (string, string)[] headers)
    {
        using var connection = await RawConnection.OpenAsync(member.Options.Address, member.Options.PeerPort);
        return await connection.ExchangeAsync(RawRequest.Create(method, path, headers, body));
    }
}
