using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Client.Tests.Clusters;

/// <summary>Clients for a cluster of netcd, or of Debian's etcd with its v2 API.</summary>
internal static class RealCluster
{
    /// <summary>Every server program and cluster size that the client must support.</summary>
    public static TheoryData<string, int> All => new() { { "netcd", 1 }, { "netcd", 3 }, { "etcd", 1 }, { "etcd", 3 } };

    public static Task<ProcessCluster> StartAsync(string program, int members) => ProcessCluster.StartAsync(
        ProcessClusterOptions.Of(program == "etcd" ? ServerProgram.Etcd : ServerProgram.Netcd(typeof(RealCluster).Assembly), members) with
        {
            Configure = options => members == 1 ? options with { HeartbeatMs = 20, ElectionMs = 100 } : options,
        });

    public static NetcdClient Connect(this ProcessCluster cluster) => new(cluster.ClientUris);

    /// <summary>Kills the leader and restarts it once another member leads. A single member is just killed and restarted.</summary>
    public static async Task ReplaceLeaderAsync(this ProcessCluster cluster)
    {
        var leader = await cluster.LeaderAsync();
        await leader.KillAsync();
        await (cluster.Members.Count > 1 ? cluster.LeaderAsync() : Task.CompletedTask);
        await leader.RestartAsync();
    }
}
