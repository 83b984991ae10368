using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Fuzzing;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>What netcd proposes means the same to every member, however the client has encoded it.</summary>
[Collection(ClusterCollection.Name)]
public sealed class OddEncodingTests
{
    [Fact]
    public async Task Oddly_encoded_requests_leave_netcd_and_etcd_3_4_and_3_5_identical()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            new ProcessClusterOptions { Programs = [TestServers.Etcd, ServerProgram.Etcd35, TestServers.Netcd] });
        var netcd = cluster.Members[2].Options;
        using var client = new OddClient(new Random(FuzzSeed.Value));
        await new V3GatewayClient(netcd).CallAsync("auth/role/add", """{"name":"odd"}""");
        var (count, accepted) = (LongRun.Choose(600, 20_000), 0);

        for (var i = 0; i < count; i++)
        {
            var status = await (i % 10 == 0
                ? client.ChangeRoleAsync(netcd.ClientUrl, token: null, CancellationToken.None)
                : client.WriteAsync(netcd.ClientUrl, token: null, CancellationToken.None));
            accepted += status == 0 ? 1 : 0;
        }

        Assert.True(accepted > count * 2 / 3, $"Only {accepted} of {count} were accepted. {FuzzSeed.Replay}");
        HashSet<string> states = [];
        foreach (var member in cluster.Members.Select(static member => new V3GatewayClient(member.Options)))
        {
            var hash = await member.HashAsync();
            var leases = (await member.CallAsync("lease/leases"))["leases"]?.AsArray().Select(static lease => $"{lease?["ID"]}").Order();
            var role = (await member.CallAsync("auth/role/get", """{"role":"odd"}"""))["perm"]?.AsArray()
                .Select(static permission => $"{permission?["permType"]} {permission?["key"]} {permission?["range_end"]}").Order();
            states.Add($"{hash}, leases {string.Join(' ', leases ?? Enumerable.Empty<string>())}, role {string.Join(',', role!)}");
        }

        Assert.True(states.Count == 1, $"{string.Join('\n', states)}\n{FuzzSeed.Replay}");
    }
}
