using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Raft.Roles;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Tests.Running;
using Netcd.Store.V2;
using Netcd.TestKit.Fixtures;
using Netcd.TestKit.Network;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Cluster;

/// <summary>The data directories of a real etcd 2.3.8 cluster in which one member was removed and replaced.</summary>
public class ClusterFixtureTests
{
    private readonly TestClock _clock = new(new DateTimeOffset(2026, 11, 20, 12, 0, 0, TimeSpan.Zero));

    [Fact]
    public async Task The_three_members_restart_as_a_cluster_and_the_removed_one_stops()
    {
        using var fixture = EtcdFixture.Unpack("etcd-2.3.8-cluster3");
        var state = fixture.Facts.GetProperty("state_before_shutdown").GetProperty("c1");
        var urls = state.GetProperty("members").GetProperty("body").GetProperty("members").EnumerateArray().ToDictionary(
            row => row.GetProperty("name").GetString()!, row => row.GetProperty("peerURLs")[0].GetString()!);
        var network = new MemoryNetwork(_clock);
        var members = new List<Member>();
        foreach (var name in new[] { "c1", "c2", "c3" })
        {
            members.Add(await StartAsync(network, fixture, name, urls[name]));
        }

        await TickUntilAsync(members, () => members.All(member => member.Published.IsCompletedSuccessfully));

        Assert.All(members, member => Assert.Equal(state.GetProperty("cluster_id").GetString(), $"{member.ClusterId}"));
        Assert.All(members, member => Assert.Equal(Dialect.Etcd23, member.Dialect));
        Assert.Single(members, member => member.Progress.Role == RaftRole.Leader);
        Assert.All(members, member => Assert.NotNull(member.V2Store.Peek(KeyPath.Parse("/1/_top_hidden_one1"))));
        Assert.Equal(urls.Keys.Order(), members[0].Cluster.Members.Values.Select(row => row.Name).Order());

        var removed = await StartAsync(network, fixture, "c3-removed", "http://127.0.0.1:1");
        await TickUntilAsync([.. members, removed], () => removed.Completion.IsCompleted);
        Assert.Equal(fixture.Facts.GetProperty("removed_member_id").GetString(), $"{removed.Id}");
        Assert.Equal(MemberStopReason.Removed, await removed.Completion);
        foreach (var member in members.Append(removed))
        {
            await member.DisposeAsync();
        }
    }

    private Task<Member> StartAsync(MemoryNetwork network, EtcdFixture fixture, string name, string url) =>
        Member.StartAsync(
            new MemberOptions
            {
                Name = name,
                Threads = MemberLoop.OfTest,
                DataDirectory = Path.Combine(fixture.Root, name),
                AdvertisePeerUrls = [url],
                AdvertiseClientUrls = [$"http://{name}:2379"],
                Seed = (ulong)name.Length + (ulong)name[1],
            },
            new PhysicalFileSystem(), _clock, NullLoggerFactory.Instance, network.Connect, network, CancellationToken.None);

    private async Task TickUntilAsync(List<Member> members, Func<bool> condition)
    {
        const int MaxTicks = 5000;
        for (var ticks = 0; !condition(); ticks++)
        {
            Assert.True(ticks < MaxTicks, $"waited {MaxTicks} ticks in vain");
            _clock.Advance(TimeSpan.FromMilliseconds(100));
            foreach (var member in members)
            {
                await member.DrainInboxAsync();
                await member.DrainInboxAsync();
            }
        }
    }
}
