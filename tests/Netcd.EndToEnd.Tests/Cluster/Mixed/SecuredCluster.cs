using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>Steps for a cluster with v3 authentication.</summary>
internal static class SecuredCluster
{
    /// <summary>Keeps the v2 API open at netcd too, and makes logins and membership changes quick.</summary>
    public static IReadOnlyList<string> Flags { get; } = ["--enable-v2", "--bcrypt-cost=4", "--strict-reconfig-check=false"];

    public static ServerProgram Etcd(string version) => version == "3.5" ? ServerProgram.Etcd35 : TestServers.Etcd;

    /// <summary>Logs in. An etcd refuses that until it has applied the entry that enables authentication.</summary>
    public static async Task<V3GatewayClient> AsAsync(this ProcessMember member, string user)
    {
        await WaitUntilCurrentAsync(member);
        return await new V3GatewayClient(member.Options).LogInAsync(user, password: user);
    }

    public static Task<ProcessMember> AddNetcdAsync(this ProcessCluster cluster) => cluster.AddAsRootAsync(TestServers.Netcd);

    /// <summary>Adds an empty member, and waits until it is healthy. A netcd then votes.</summary>
    public static async Task<ProcessMember> AddAsRootAsync(this ProcessCluster cluster, ServerProgram program)
    {
        var root = await cluster.Members[0].AsAsync("root");
        var member = cluster.CreateMember(program);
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
