using System.Threading.Channels;
using Netcd.Api.V3.Concurrency;
using Netcd.Api.V3.Messages;

namespace Netcd.Api.V3.Tests.Concurrency;

public sealed class ElectionCallTests : ContenderTestBase
{
    private const string NotLeader = "Unknown election: not leader";

    private readonly Channel<LeaderResponse> _observed = Channel.CreateUnbounded<LeaderResponse>();

    [Fact]
    public async Task An_observer_gets_each_value_of_each_leader_and_none_of_other_candidates()
    {
        _ = ObserveAsync();
        var first = (await CampaignAsync(lease: 1, "a")).Leader;
        Assert.Equal("n/1=a", await NextAsync());
        var second = CampaignAsync(lease: 2, "x");
        await KeysAsync(Leader);
        var again = CampaignAsync(lease: 2, "y");
        await KeysAsync(Leader);

        await Task.WhenAll(
            Enumerable.Range(0, 100).Select(i => AtLeaderAsync(new ProclaimRequest { Leader = first, Value = Text($"{i}") })));
        await AtLeaderAsync(new ResignRequest { Leader = first });

        for (var i = 0; i < 100; i++)
        {
            Assert.Equal($"n/1={i}", await NextAsync());
        }

        Assert.Equal("n/2=y", await NextAsync());
        Assert.Equal((await second).Leader, (await again).Leader);
        Assert.Equal(NotLeader, await ErrorOfAsync(AtLeaderAsync(new ProclaimRequest { Leader = first })));
    }

    [Fact]
    public async Task The_leader_is_the_oldest_key_whatever_its_name()
    {
        foreach (var key in (string[])["n/4", "n/3", "n/2", "n/1"])
        {
            await AtLeaderAsync(new PutRequest { Key = Text(key) });
        }

        Assert.Equal(Text("n/4"), (await CallAsync<LeaderResponse>(Follower, new LeaderRequest { Name = Text("n") })).Kv.Key);
    }

    [Fact]
    public async Task A_candidate_whose_lease_has_ended_is_not_elected()
    {
        await CampaignAsync(lease: 1, "a");
        var waiting = CampaignAsync(lease: 2, "b");
        await KeysAsync(Leader);

        await AtLeaderAsync(new LeaseRevokeRequest { ID = 2 });

        Assert.Equal(NotLeader, await ErrorOfAsync(waiting));
    }

    [Fact]
    public async Task An_observer_gets_the_new_leader_from_a_snapshot()
    {
        var first = (await CampaignAsync(lease: 1, "a")).Leader;
        _ = ObserveAsync();
        Assert.Equal("n/1=a", await NextAsync());

        await HideInSnapshotAsync(async () =>
        {
            await AtLeaderAsync(new ResignRequest { Leader = first });
            await CampaignAsync(lease: 2, "b");
        });

        Assert.Equal("n/2=b", await NextAsync());
    }

    [Fact]
    public async Task An_observer_ends_when_its_user_loses_the_permission()
    {
        await EnableAuthAsync(Permission.Types.Type.Read);
        await CampaignAsync(lease: 1, "a");
        var observing = ObserveAsync("u");
        Assert.Equal("n/1=a", await NextAsync());

        await AtLeaderAsync(new AuthUserRevokeRoleRequest { Name = "u", Role = "u" });

        Assert.Equal("Unknown etcdserver: permission denied", await ErrorOfAsync(observing.WaitAsync(TestTimeout)));
    }

    [Fact]
    public void A_slow_observer_keeps_the_newest_values_within_its_limit()
    {
        var observer = new ElectionObserver(bytesMax: 2600, Leader.Threads);
        foreach (var revision in (int[])[2, 3, 4, 5, 5])
        {
            observer.Offer(new() { Kv = new() { Key = Text("n/1"), ModRevision = revision, Value = Text(new string('v', 1000)) } });
        }

        var kept = new List<long>();
        while (observer.TryTake(out var response))
        {
            kept.Add(response.Kv.ModRevision);
        }

        Assert.Equal([4, 5], kept);
    }

    private Task<CampaignResponse> CampaignAsync(long lease, string value) =>
        CallAsync<CampaignResponse>(Leader, new CampaignRequest { Name = Text("n"), Lease = lease, Value = Text(value) });

    private Task ObserveAsync(string user = "root") => ApiOf(Follower, user).ObserveAsync(
        new LeaderRequest { Name = Text("n") }, response => _observed.Writer.WriteAsync(response).AsTask());

    private async Task<string> NextAsync()
    {
        var leader = (await _observed.Reader.ReadAsync().AsTask().WaitAsync(TestTimeout)).Kv;
        return $"{leader.Key.ToStringUtf8()}={leader.Value.ToStringUtf8()}";
    }
}
