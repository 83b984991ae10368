using Netcd.EndToEnd.Tests.Chaos.Load.V3;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.EndToEnd.Tests.Chaos.Restores;

/// <summary>Verifies and restores the continuous backup of a cluster without clients, and compares the two.</summary>
internal static class RestoredBackup
{
    /// <summary>Waits until the backup has a revision. Returns the line of <c>archive list</c> that reaches it.</summary>
    public static Task<string> WaitForAsync(ProcessCluster cluster, ulong revision, TimeSpan timeout)
    {
        string[] list = ["-o", "json", "archive", "list", .. cluster.Backup!.Flags];
        return Poll.UntilAsync(
            $"the backup has revision {revision}",
            async () => (await ChildProcess.RunAsync(TestServers.Netcdctl, list, new Dictionary<string, string>()))
                .Output.Split('\n')[..^1].FirstOrDefault(span => V3Json.Number(V3Json.Parse(span)["to"]?["revision"]) >= revision),
            cluster.LogTails,
            timeout);
    }

    /// <summary>Waits until the backup has the revision of the clients' last write. Returns the number of gaps in it.</summary>
    public static async Task<int> CompareAsync(ProcessCluster cluster, ChaosOptions options, ulong revision, TimeSpan timeout)
    {
        var (netcds, flags) = (cluster.Netcds(), cluster.Backup!.Flags);
        var last = await WaitForAsync(cluster, revision, timeout);

        // If the only netcd was replaced, nobody could tell it the timeline, and it has begun another (decision 60).
        flags = netcds.Count == 1 ? [.. flags, "--history", $"{V3Json.Parse(last)["history"]}"] : flags;
        var gaps = ChildProcess.Succeed(TestServers.Netcdctl, ["archive", "verify", .. flags]).AsSpan().Count('\n') - 1;
        var member = new ServerOptions { DataDir = $"{cluster.Folder}/restored/n1", NetcdFlags = options.HasV2 ? ["--enable-v2"] : [] };
        ChildProcess.Succeed(
            TestServers.Netcdctl,
            ["restore", .. flags, "--output-dir", $"{cluster.Folder}/restored", "--initial-cluster", $"n1={member.PeerUrl}"]);
        using var restored = await ServerProcess.StartAsync(TestServers.Netcd, member);
        string[] differing = [];
        await Poll.UntilAsync(
            "the restored backup equals the cluster, once the last TTLs and leases have expired in both",
            async () =>
            {
                var (expected, found) = (await ReadAsync(netcds[0].Running, options), await ReadAsync(restored, options));
                differing = [.. expected.Except(found), .. found.Except(expected)];
                return differing.Length == 0 && expected.All(text => text.StartsWith("200", StringComparison.Ordinal)) ? found : null;
            },
            () => string.Join('\n', differing),
            timeout);
        return gaps;
    }

    /// <summary>Returns the v2 and v3 keys with their indexes, and the users and roles. The login checks root's password.</summary>
    private static async Task<List<string>> ReadAsync(ServerProcess server, ChaosOptions options)
    {
        var client = new V3GatewayClient(server.Options);
        List<RawResponse> responses = options.HasV2 ? [await server.GetAsync("/v2/keys/?recursive=true&sorted=true")] : [];
        if (options.HasUsers)
        {
            var login = await client.SendAsync("auth/authenticate", V3GatewayClient.Login("root", "root"));
            client = client with { Token = V3Json.Parse(login.Body)["token"]?.GetValue<string>() };
            responses.Add(await client.SendAsync("auth/user/get", """{"name":"app"}"""));
            responses.Add(await client.SendAsync("auth/role/get", """{"role":"app"}"""));
        }

        foreach (var method in (string[])["kv/range", "auth/status", "auth/user/list", "auth/role/list"])
        {
            responses.Add(await client.SendAsync(method, method == "kv/range" ? $"{{{V3GatewayClient.AllKeys}}}" : "{}"));
        }

        return [.. responses.Select(static response =>
        {
            var json = V3Json.Parse(response.Body).AsObject();
            json.Remove("header"); // A restore changes the IDs, and raises the revision.
            return $"{response.Status} {json.ToJsonString()}";
        })];
    }
}
