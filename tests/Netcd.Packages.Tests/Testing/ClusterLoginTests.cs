using dotnet_etcd;
using Netcd.Client.V3;
using Netcd.Testing;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Testing;

/// <summary>A test cluster with v3 authentication.</summary>
public sealed class ClusterLoginTests
{
    [Fact]
    public async Task Permissions_hold_and_logins_survive_a_kill_and_a_clock_advance()
    {
        await using var cluster = await NetcdTestCluster.StartAsync(3);

        // The first v3 connection of a process waits while both of its ends are compiled.
        await V3Users.EnableAsync(
            cluster.CreateV3Client(static options => options with { ConnectTimeout = Poll.Deadline, RequestTimeout = 2 * Poll.Deadline }));
        using var timeout = new CancellationTokenSource(Poll.Deadline);
        var user = cluster.CreateV3Client(V3Users.AsUser);
        await user.PutAsync("/app/a", "1");

        Assert.Equal(V3Errors.PermissionDenied, (await Assert.ThrowsAsync<NetcdV3Exception>(() => user.PutAsync("/b", "1"))).Message);
        Assert.Equal(V3Errors.UserEmpty, (await Assert.ThrowsAsync<NetcdV3Exception>(() => cluster.V3Client.GetAsync("/app/a"))).Message);

        var leader = await cluster.FindLeaderAsync(timeout.Token);
        await leader.KillAsync();
        await cluster.FindLeaderAsync(timeout.Token);
        Assert.Equal("1", await user.GetStringAsync("/app/a"));

        await leader.StartAsync(timeout.Token);
        await cluster.AdvanceAsync(TimeSpan.FromHours(1), timeout.Token); // Expires the token.
        Assert.Equal("1", await user.GetStringAsync("/app/a"));

        using var foreign = new EtcdClient(leader.Endpoint.GetLeftPart(UriPartial.Authority), V3Users.User, V3Users.Password);
        Assert.Equal("1", await foreign.GetValAsync("/app/a"));
    }
}
