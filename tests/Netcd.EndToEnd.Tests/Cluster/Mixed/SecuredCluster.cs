using Netcd.EndToEnd.Tests.Chaos.Load.V3;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.EndToEnd.Tests.Cluster.Running;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>Steps for a cluster with v3 authentication. The user <c>app</c> may read and write the keys under <c>app/</c>.</summary>
internal static class SecuredCluster
{
    /// <summary>Keeps the v2 API open at netcd too, and makes logins and membership changes quick.</summary>
    public static IReadOnlyList<string> Flags { get; } = ["--enable-v2", "--bcrypt-cost=4", "--strict-reconfig-check=false"];

    public static ServerProgram Etcd(string version) => version == "3.5" ? ServerProgram.Etcd35 : TestServers.Etcd;

    public static async Task EnableAuthAsync(this ProcessMember member)
    {
        var client = new V3GatewayClient(member.Options);
        foreach (var name in (string[])["root", "app"])
        {
            await client.CallAsync("auth/user/add", V3GatewayClient.Login(name, password: name));
            await client.CallAsync("auth/role/add", $$"""{"name":"{{name}}"}""");
            await client.CallAsync("auth/user/grant", $$"""{"user":"{{name}}","role":"{{name}}"}""");
        }

        await client.CallAsync("auth/role/grant", Permission("app", "app/", "app0"));
        await client.CallAsync("auth/enable");
    }

    public static string Permission(string role, string key, string end) =>
        $$$"""
        {"name":"{{{role}}}","perm":{"permType":"READWRITE","key":"{{{V3Json.Encode(key)}}}","range_end":"{{{V3Json.Encode(end)}}}"}}
        """;

    /// <summary>Logs in. An etcd refuses that until it has applied the entry that enables authentication.</summary>
    public static async Task<V3GatewayClient> AsAsync(this ProcessMember member, string user)
    {
        await WaitUntilCurrentAsync(member);
        return await new V3GatewayClient(member.Options).LogInAsync(user, password: user);
    }

    /// <summary>Adds an empty netcd as root, and waits until it votes.</summary>
    public static async Task<ProcessMember> AddNetcdAsync(this ProcessCluster cluster)
    {
        var root = await cluster.Members[0].AsAsync("root");
        var member = cluster.CreateMember(TestServers.Netcd);
        await root.CallAsync("cluster/member/add", $$"""{"peerURLs":["{{member.Options.PeerUrl}}"]}""");
        await Task.WhenAll(cluster.Members.SkipLast(1).Select(WaitUntilCurrentAsync));
        cluster.Join(member);
        await cluster.WaitUntilHealthyAsync();
        return member;
    }

    /// <summary>Checks that all members have the same keys and history up to now, and the same cluster version.</summary>
    public static async Task AssertIdenticalAsync(this ProcessCluster cluster, string version)
    {
        var revision = await (await cluster.Members[0].AsAsync("root")).PutAsync("app/mark", "");
        HashSet<string> hashes = [];
        foreach (var member in cluster.Members)
        {
            hashes.Add(await (await member.AsAsync("root")).HashAsync(revision));
            Assert.Equal($"{version}.0", $"{(await member.TryReadAsync("/version"))?["etcdcluster"]}");
        }

        Assert.True(hashes.Count == 1, $"{string.Join(", ", hashes)}\n{cluster.LogTails()}");
    }

    private static Task WaitUntilCurrentAsync(ProcessMember member) => Poll.UntilAsync(
        $"{member.Name} is current", () => member.TryReadAsync(member.UsesV2 ? "/v2/keys/?quorum=true" : "/health"), member.LogTail);
}
