using System.Text.Json.Nodes;
using Netcd.TestKit.Fixtures;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.TakeOver;

/// <summary>
/// A copy of a data directory restores as a single-member cluster with all acknowledged writes, whichever server wrote it and however
/// it was copied. A real etcd can open the result.
/// </summary>
public sealed class RestoreFromCopyTests
{
    private const int Keys = 45;
    private const int FewEntries = 20;
    private const string Later = "/later";

    private static readonly string[] ConvertTo34 = ["--dialect", "3.4"];

    public static TheoryData<string, bool, bool, bool> Copies()
    {
        var cases = new TheoryData<string, bool, bool, bool>();
        foreach (var source in new[] { "etcd 3.4", "netcd 3.4", "netcd 2.3" })
        {
            for (var bits = 0; bits < 8; bits++)
            {
                cases.Add(source, (bits & 1) != 0, (bits & 2) != 0, (bits & 4) != 0);
            }
        }

        return cases;
    }

    [Theory]
    [InlineData("etcd 3.4", false, false, true)]
    [InlineData("etcd 3.4", true, true, false)]
    [InlineData("netcd 3.4", false, true, true)]
    [InlineData("netcd 3.4", true, false, false)]
    [InlineData("netcd 2.3", false, true, false)]
    [InlineData("netcd 2.3", true, false, true)]
    public async Task A_copy_restores_as_a_single_member_cluster(string source, bool isBackup, bool hasSnapshot, bool isMoved)
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions
        {
            DataDir = directory.Child("data"),
            SnapshotCount = hasSnapshot ? FewEntries : null,
            Extra = source == "netcd 2.3" ? ["--dialect", "2.3"] : [],
        };
        string keys;
        using (var server = await ServerProcess.StartAsync(source == "etcd 3.4" ? TestServers.Etcd : TestServers.Netcd, options))
        {
            keys = await WriteAsync(server);
            if (isBackup)
            {
                await BackUpAsync(options.DataDir, directory.Child("copy"));
            }

            if (hasSnapshot)
            {
                var snapshots = Path.Combine(options.DataDir, "member", "snap");
                await Poll.UntilAsync("a snapshot is saved", () => Directory.GetFiles(snapshots, "*.snap").Length > 0);
            }

            await server.KillAsync();
        }

        Assert.Equal(hasSnapshot, Directory.GetFiles(Path.Combine(options.DataDir, "member", "snap"), "*.snap").Length > 0);
        if (!isBackup)
        {
            DirectoryCopies.Copy(options.DataDir, directory.Child("copy"));
        }

        var targetOptions = isMoved ? new ServerOptions { DataDir = "" } : options;
        await AssertRestoresAsync(targetOptions with { DataDir = directory.Child("copy") }, keys, is23: source == "netcd 2.3");
    }

    [Theory, MemberData(nameof(Copies))]
    [Trait("Tier", "Release")]
    public Task Every_kind_of_copy_does_so(string source, bool isBackup, bool hasSnapshot, bool isMoved) =>
        A_copy_restores_as_a_single_member_cluster(source, isBackup, hasSnapshot, isMoved);

    [Theory]
    [InlineData("etcd-2.3.8-single", false)]
    [InlineData("etcd-2.3.8-single", true)]
    [InlineData("etcd-2.3.8-kill9", false)]
    [InlineData("etcd-2.3.8-kill9", true)]
    public async Task A_copy_of_an_etcd_2_3_directory_restores_as_a_single_member_cluster(string fixture, bool isBackup)
    {
        using var directory = new TemporaryDirectory();
        using var written = EtcdFixture.Unpack(fixture);
        var data = written.DataDirectories.Single();
        string keys;
        DirectoryCopies.Copy(data, directory.Child("shown"));
        using (var server = await ServerProcess.StartAsync(
            TestServers.Netcd, new ServerOptions { DataDir = directory.Child("shown"), Extra = ["--force-new-cluster"] }))
        {
            keys = await ListKeysAsync(server);
        }

        if (isBackup)
        {
            await BackUpAsync(data, directory.Child("copy"));
        }
        else
        {
            DirectoryCopies.Copy(data, directory.Child("copy"));
        }

        await AssertRestoresAsync(new ServerOptions { DataDir = directory.Child("copy") }, keys, is23: true);
    }

    [Fact]
    public async Task Without_force_new_cluster_a_backup_waits_for_its_cluster_and_logs_the_missing_flag()
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Child("data") };
        string keys;
        using (var server = await ServerProcess.StartAsync(TestServers.Netcd, options))
        {
            keys = await WriteAsync(server);
            await BackUpAsync(options.DataDir, directory.Child("copy"));
        }

        options = options with { DataDir = directory.Child("copy") };
        using (var waiting = ServerProcess.Launch(TestServers.Netcd, options))
        {
            await Poll.UntilAsync("it says what to do", () => waiting.Log.Contains(
                "start it once with --force-new-cluster", StringComparison.Ordinal));
            await waiting.KillAsync();
        }

        await AssertRestoresAsync(options, keys, is23: false);
    }

    // Starts with --force-new-cluster, again with the flag left over, then without it, and finally under etcd.
    private static async Task AssertRestoresAsync(ServerOptions options, string keys, bool is23)
    {
        var forced = options with { Extra = ["--force-new-cluster"] };
        var members = await AssertServesAsync(TestServers.Netcd, forced, keys, members: null);
        await AssertServesAsync(TestServers.Netcd, forced, keys, members);
        await AssertServesAsync(TestServers.Netcd, options with { Extra = is23 ? ConvertTo34 : [] }, keys, members);
        await AssertServesAsync(TestServers.Etcd, options with { Extra = [] }, keys, members);
    }

    private static async Task<string> AssertServesAsync(ServerProgram program, ServerOptions options, string keys, string? members)
    {
        using var server = await ServerProcess.StartAsync(program, options);
        Assert.Equal(keys, await ListKeysAsync(server));
        var put = await server.SendAsync(RawRequest.WithForm("PUT", $"/v2/keys{Later}", "value=1"));
        Assert.True(put.Status is 200 or 201, $"{put.Status} {put.Body}\n{server.Log}");
        var listed = (await server.GetAsync("/v2/members")).Body;
        Assert.Single(JsonNode.Parse(listed)?["members"]?.AsArray() ?? []);
        Assert.Equal(members ?? listed, listed);
        await server.StopAsync();
        Assert.Equal( // The server has stopped, so its log is complete.
            options.Extra.Contains("--force-new-cluster"),
            server.Log.Contains("Take --force-new-cluster away now", StringComparison.Ordinal));
        return listed;
    }

    private static async Task<string> WriteAsync(ServerProcess server)
    {
        for (var i = 0; i < Keys; i++)
        {
            var put = await server.SendAsync(RawRequest.WithForm("PUT", $"/v2/keys/kept/{i}", $"value={i}"));
            Assert.Equal(201, put.Status);
        }

        return await ListKeysAsync(server);
    }

    // Omits indexes: etcdctl backup drops the membership entries, so all later writes get lower indexes.
    private static async Task<string> ListKeysAsync(ServerProcess server)
    {
        var listing = JsonNode.Parse((await server.GetAsync("/v2/keys/?recursive=true&sorted=true")).Body);
        return string.Join('\n', FilesBelow(listing?["node"])
            .Where(node => $"{node["key"]}" != Later).Select(node => $"{node["key"]} = {node["value"]} until {node["expiration"]}"));
    }

    private static IEnumerable<JsonNode> FilesBelow(JsonNode? node) => node?["nodes"] is JsonArray nodes
        ? nodes.SelectMany(FilesBelow)
        : node is null ? [] : [node];

    private static async Task BackUpAsync(string data, string copy) =>
        Assert.Null(await DirectoryCopies.TryBackUpAsync(data, copy));
}
