using dotnet_etcd;
using Netcd.Testing;
using Xunit;

// Tests code that uses dotnet-etcd against a real cluster, with nothing to install.
public sealed class FailoverTests
{
    [Fact]
    public async Task A_key_survives_a_crash_of_the_leader()
    {
        await using var cluster = await NetcdTestCluster.StartAsync(3);
        var leader = await cluster.FindLeaderAsync();
        using var client = new EtcdClient(cluster.ConnectionString);
        await client.PutAsync("colour", "blue");

        await leader.KillAsync();
        var successor = await cluster.FindLeaderAsync();

        using var survivor = new EtcdClient(successor.Endpoint.GetLeftPart(UriPartial.Authority));
        Assert.NotEqual(leader, successor);
        Assert.Equal("blue", await survivor.GetValAsync("colour"));
    }
}
