using Netcd.Raft.Roles;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Time;
using Netcd.Store.V2.Events;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests;

public class MemberTests
{
    private const long SecondNs = 1_000_000_000;

    [Fact]
    public async Task A_fresh_member_has_the_IDs_and_indexes_of_etcd()
    {
        await using var running = await RunningMember.StartAsync();
        var member = running.Member;

        Assert.Equal("8e9e05c52164694d", member.Id.ToString());
        Assert.Equal("cdf818194e3a8c32", member.ClusterId.ToString());
        Assert.Equal(3UL, member.V2Store.CurrentIndex); // Membership, attributes, version.
        Assert.Equal(4UL, member.Progress.CommitIndex); // Plus the empty entry that starts the term.
        Assert.Equal(2UL, member.Progress.Term);
        Assert.Equal(RaftRole.Leader, member.Progress.Role);
        Assert.Equal("3.4.0", member.Cluster.Version);
        var row = Assert.Single(member.Cluster.Members.Values);
        Assert.Equal("default", row.Name);
        Assert.Equal(["http://localhost:2380"], row.PeerUrls.ToArray());
        Assert.Equal(["http://localhost:2379"], row.ClientUrls.ToArray());
    }

    [Fact]
    public async Task The_first_write_of_a_client_has_index_4()
    {
        await using var running = await RunningMember.StartAsync();

        Assert.Equal(4UL, (await running.PutAsync("/foo", "bar")).Node.ModifiedIndex);
    }

    [Fact]
    public async Task Each_sequential_write_costs_one_fsync_as_in_etcd()
    {
        const int Writes = 50;
        var disk = new MemoryFileSystem();
        await using var running = await RunningMember.StartAsync(disk);
        var before = disk.Syncs;
        for (var i = 0; i < Writes; i++)
        {
            await running.PutAsync("/foo", $"{i}");
        }

        Assert.Equal(Writes, disk.Syncs - before);
    }

    [Fact]
    public async Task A_restart_recovers_every_write_and_uses_one_index()
    {
        await using var running = await RunningMember.StartAsync();
        await running.PutAsync("/foo", "bar");

        await running.RestartAsync();

        Assert.Equal("bar", running.Read("/foo"));
        Assert.Equal(5UL, running.Member.V2Store.CurrentIndex);
        Assert.Equal(3UL, running.Member.Progress.Term);
    }

    [Fact]
    public async Task Concurrent_writes_all_complete_with_distinct_indexes()
    {
        await using var running = await RunningMember.StartAsync();

        var events = await Task.WhenAll(
            Enumerable.Range(0, 500).Select(i => Task.Run(() => running.PutAsync($"/k/{i}", "v"))));

        Assert.Equal(
            Enumerable.Range(4, 500).Select(index => (ulong)index), events.Select(e => e.Node.ModifiedIndex).Order());
    }

    [Fact]
    public async Task A_member_that_took_snapshots_restarts_from_one()
    {
        var disk = new MemoryFileSystem();
        await using var running = await RunningMember.StartAsync(disk, snapshotCount: 10);
        for (var i = 0; i < 50; i++)
        {
            await running.PutAsync($"/k/{i}", $"{i}");
        }

        await running.RestartAsync();

        Assert.Contains(disk.List("/data/member/snap"), file => file.EndsWith(".snap", StringComparison.Ordinal));
        Assert.Equal("49", running.Read("/k/49"));
        Assert.Equal("0", running.Read("/k/0"));
        Assert.Equal(54UL, running.Member.V2Store.CurrentIndex);
        Assert.Equal("default", Assert.Single(running.Member.Cluster.Members.Values).Name);
        Assert.Equal("3.4.0", running.Member.Cluster.Version);
    }

    [Fact]
    public async Task Large_values_trigger_a_snapshot_before_the_entry_count_does()
    {
        var disk = new MemoryFileSystem();
        await using var running = await RunningMember.StartAsync(
            disk, new MemberOptions { Name = "default", DataDirectory = "/data", LogBytesMax = 10_000 });
        var value = new string('x', 1000);
        for (var i = 0; i < 8; i++)
        {
            await running.PutAsync("/k", value);
        }

        Assert.DoesNotContain(disk.List("/data/member/snap"), file => file.EndsWith(".snap", StringComparison.Ordinal));
        await running.PutAsync("/k", value);
        await running.PutAsync("/k", value);
        await running.PutAsync("/k", "last");
        await running.RestartAsync();

        Assert.Contains(disk.List("/data/member/snap"), file => file.EndsWith(".snap", StringComparison.Ordinal));
        Assert.Equal("last", running.Read("/k"));
    }

    [Fact]
    public async Task Keys_expire_on_time_and_not_earlier()
    {
        await using var running = await RunningMember.StartAsync();
        var start = running.Member.Clock.NowNs();
        await running.ExecuteAsync(RunningMember.Put("/late", "x") with { ExpirationNs = start + (60 * SecondNs) });
        await running.ExecuteAsync(RunningMember.Put("/early", "x") with { ExpirationNs = start + SecondNs });
        var expiry = running.NextEventAsync("/early");

        running.Clock.Advance(TimeSpan.FromSeconds(0.9));
        Assert.False(expiry.IsCompleted);
        running.Clock.Advance(TimeSpan.FromSeconds(0.7));

        Assert.Equal(StoreAction.Expire, (await expiry).Action);
        Assert.Null(running.Read("/early"));
        Assert.Equal("x", running.Read("/late"));
    }

    [Fact]
    public async Task Thousands_of_keys_that_expire_together_are_deleted_in_batches()
    {
        await using var running = await RunningMember.StartAsync();
        var start = running.Member.Clock.NowNs();
        await Task.WhenAll(Enumerable.Range(0, 2500).Select(i => running.ExecuteAsync(
            // Between two ticks.
            RunningMember.Put($"/k/{i}", "x") with { ExpirationNs = start + SecondNs + (SecondNs / 20) + (i * 100) })));
        var before = running.Member.Progress.CommitIndex;
        var last = running.NextEventAsync("/k/2499");

        running.Clock.Advance(TimeSpan.FromSeconds(2));
        await last;
        await running.PutAsync("/after", "x"); // Forces the commit index to be published.

        Assert.Equal(3UL + 1, running.Member.Progress.CommitIndex - before);
    }

    [Fact]
    public async Task A_proposal_after_a_stop_returns_Stopped()
    {
        await using var running = await RunningMember.StartAsync();

        await running.Member.StopAsync();

        Assert.Equal(
            ProposalResult.Stopped,
            await running.Member.Proposals.ProposeAsync(RunningMember.Put("/k", "x"), CancellationToken.None));
        Assert.False(await running.Member.IsHealthyAsync(TimeSpan.FromSeconds(1), CancellationToken.None));
    }

    [Fact]
    public async Task A_running_member_is_healthy_and_may_serve_linearizable_reads()
    {
        await using var running = await RunningMember.StartAsync();

        Assert.True(await running.Member.IsHealthyAsync(TimeSpan.FromSeconds(1), CancellationToken.None));
        Assert.Null(await running.Member.Proposals.ConfirmLeadershipAsync(CancellationToken.None));
    }

    [Fact]
    public async Task The_statistics_report_the_leader_and_its_uptime()
    {
        await using var running = await RunningMember.StartAsync();
        running.Clock.Advance(TimeSpan.FromSeconds(90));

        var statistics = running.Member.Statistics.Self;

        Assert.Equal(running.Member.Id, statistics.Leader);
        Assert.Equal(RaftRole.Leader, statistics.Role);
        Assert.Equal(TimeSpan.FromSeconds(90), statistics.LeaderUptime);
    }
}
