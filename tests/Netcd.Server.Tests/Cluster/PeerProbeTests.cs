using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.TestKit.Network;
using Netcd.Wire;

namespace Netcd.Server.Tests.Cluster;

/// <summary>The first v3 write of a cluster.</summary>
public sealed class PeerProbeTests : IAsyncLifetime
{
    /// <summary>The initial members' first probes find no status; they are repeated after 10 s.</summary>
    private const int TicksUntilProbed = 105;

    private RunningCluster _cluster = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = await V3ReplicationTests.BootstrapAsync(CompactionRule.KeepAll, "a", "b", "c");
        await _cluster.TickAsync(TicksUntilProbed);
    }

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task It_succeeds_with_a_member_down_even_after_the_others_restart()
    {
        foreach (var name in (string[])["c", "b", "a"])
        {
            await _cluster.StopAsync(name);
        }

        await _cluster.RestartAsync("a");
        await _cluster.RestartAsync("b");

        Assert.IsType<ProposalResult.V3Applied>(await _cluster.TickUntilDoneAsync(PutAsync(await _cluster.LeaderAsync())));
    }

    [Fact]
    public async Task A_burst_asks_no_member()
    {
        var before = _cluster.Network.StatusRequests;

        var results = await _cluster.TickUntilDoneAsync(
            Task.WhenAll(_cluster.Members.SelectMany(static member => Enumerable.Repeat(member, 50)).Select(PutAsync)));

        Assert.All(results, static result => Assert.IsType<ProposalResult.V3Applied>(result));
        Assert.Equal(before, _cluster.Network.StatusRequests);
    }

    [Fact]
    public async Task It_is_rejected_when_a_member_comes_back_without_v3_data()
    {
        var leader = await _cluster.LeaderAsync();
        var name = _cluster["a"] == leader ? "b" : "a";
        await _cluster.StopAsync(name);
        await _cluster.TickAsync(count: 2);
        _cluster.Network.Status = MemoryNetwork.StatusWithoutV3;
        var other = await _cluster.RestartAsync(name);

        var rejected = Assert.IsType<ProposalResult.Failed>(await _cluster.TickUntilDoneAsync(PutAsync(leader)));

        var expected = $"etcdserver: not capable: member {other.Id} at {RunningCluster.UrlOf(name)} is a netcd that keeps no v3 data";
        Assert.StartsWith(expected, rejected.Cause, StringComparison.Ordinal);
        Assert.Equal(1, leader.V3.Store.CurrentRevision);
    }

    [Fact]
    public async Task Beside_a_member_that_comes_back_as_etcd_3_6_only_v2_writes_are_rejected()
    {
        var leader = await _cluster.LeaderAsync();
        var name = _cluster["a"] == leader ? "b" : "a";
        await _cluster.StopAsync(name);
        await _cluster.TickAsync(count: 2);
        var other = await _cluster.RestartAsync(name);
        _cluster.Network.Status = [];
        _cluster.Network.SetResponses(RunningCluster.UrlOf(name), () => InquiryResponses.MembersOf(other), () => new("3.6.4", "3.4.0"));

        Assert.IsType<ProposalResult.V3Applied>(await _cluster.TickUntilDoneAsync(PutAsync(leader)));
        var rejected = Assert.IsType<ProposalResult.Failed>(await leader.Proposals.ProposeAsync(RunningMember.Put("/k", "v"), default));

        Assert.Equal($"etcdserver: not capable: member {other.Id} is etcd 3.6.4, which has no v2 API", rejected.Cause);
    }

    [Fact]
    public async Task A_netcd_whose_status_times_out_is_not_taken_for_an_etcd()
    {
        var leader = await _cluster.LeaderAsync();

        await ReturnAsync(_cluster["a"] == leader ? "b" : "a", "3.4.20", status: null);

        Assert.NotEqual(new Version(3, 4, 20), leader.V3.EtcdRelease);
        Assert.False(leader.Proposals.MaySkipPermissions);
    }

    [Fact]
    public async Task The_rules_of_an_etcd_hold_until_it_has_left_also_when_no_peer_responds_after_a_restart()
    {
        var netcd = _cluster.Network.Status;
        await ReturnAsync("c", "3.4.23", status: []);
        Assert.True(await SkipsPermissionsAfterRestartAloneAsync());

        await ReturnAsync("c", "3.4.23", netcd);
        Assert.False(await SkipsPermissionsAfterRestartAloneAsync());
        Assert.Equal(new Version(3, 4, 23), _cluster["a"].V3.EtcdRelease); // For the entries that it has proposed.

        await ReturnAsync("c", "3.4.23", status: []);
        Assert.True(await SkipsPermissionsAfterRestartAloneAsync());
    }

    private async Task ReturnAsync(string name, string release, byte[]? status)
    {
        await _cluster.StopAsync(name);
        await _cluster.TickAsync(count: 2);
        var other = await _cluster.RestartAsync(name);
        _cluster.Network.Status = status;
        _cluster.Network.SetResponses(RunningCluster.UrlOf(name), () => InquiryResponses.MembersOf(other), () => new(release, "3.4.0"));
        await _cluster.TickAsync(TicksUntilProbed);
    }

    private async Task<bool> SkipsPermissionsAfterRestartAloneAsync()
    {
        foreach (var name in (string[])["a", "b", "c"])
        {
            await _cluster.StopAsync(name);
        }

        var alone = await _cluster.RestartAsync("a");
        await _cluster.TickAsync(count: 2);
        var skips = alone.Proposals.MaySkipPermissions;
        await _cluster.RestartAsync("b");
        await _cluster.RestartAsync("c");
        return skips;
    }

    private static Task<ProposalResult> PutAsync(Member member) =>
        member.Proposals.ProposeRequestAsync(EntryKind.Put, V3ReplicationTests.Put("k", "v"), int.MaxValue, CancellationToken.None)
            .AsTask();
}
