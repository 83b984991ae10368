using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>Only the member that gets a call checks its role, so the others need not know the flag.</summary>
[Collection(ClusterCollection.Name)]
public sealed class MixedCallRoleTests
{
    private const string Login = """{"name":"app","password":"app"}""";

    [Theory]
    [InlineData("3.4")]
    [InlineData("3.5")]
    public async Task An_etcd_applies_the_compaction_of_a_role(string version)
    {
        await using var cluster = await ProcessCluster.StartAsync(new ProcessClusterOptions
        {
            Programs =
            [
                version == "3.4" ? TestServers.Etcd : ServerProgram.Etcd35,
                TestServers.Netcd with { Arguments = ["--auth-call-roles=Compact=app"] },
            ],
            ExtraFlags = ["--bcrypt-cost=4"],
        });
        var (etcd, netcd) = (cluster.Members[0], cluster.Members[1]);
        await etcd.PutV3Async("k", "1");
        await etcd.PutV3Async("k", "2");
        await etcd.EnableAuthAsync();
        await Poll.UntilAsync("netcd knows the users", () => netcd.TryCallAsync("auth/authenticate", Login), netcd.LogTail);

        await netcd.CallAsync("kv/compaction", """{"revision":3}""", await netcd.Running.LogInAsync("app:app"));

        var root = await etcd.Running.LogInAsync("root:root");
        var read = await etcd.Running.PostV3Async("kv/range", """{"key":"aw==","revision":2}""", root);
        Assert.Contains("required revision has been compacted", read.Body, StringComparison.Ordinal);
    }
}
