using System.Buffers.Binary;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Proposals;
using Netcd.Server.Time;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Cluster;

public class ClockTests
{
    private static readonly string[] Names = ["a", "b", "c"];

    private DateTimeOffset _putAt;

    [Theory]
    [InlineData(2)]
    [InlineData(-2)]
    public async Task A_wall_clock_step_of_hours_does_not_change_the_leader(int hours)
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var term = leader.Progress.Term;

        cluster.Clock.StepWallClock(TimeSpan.FromHours(hours));
        await cluster.TickAsync(100);
        await cluster.PutAsync(cluster["a"], "/k", "x");

        Assert.Equal((RaftRole.Leader, term), (leader.Progress.Role, leader.Progress.Term));
        await cluster.TickUntilAsync(
            () => cluster.Members.All(member => RunningCluster.Read(member, "/k") == "x"), "all to have it");
    }

    [Theory]
    [InlineData(Dialect.Etcd34)]
    [InlineData(Dialect.Etcd23)]
    public async Task A_new_leader_gives_keys_that_expired_without_a_leader_a_grace_period_of_one_election_timeout(Dialect dialect)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { Dialect = dialect }, "a", "b", "c");
        var old = await cluster.LeaderAsync();
        await PutAsync(cluster, old, "/refreshed", seconds: 1);
        await PutAsync(cluster, old, "/left", seconds: 1);
        cluster.Network.Isolate(old.Id);
        var others = cluster.Members.Where(member => member != old).ToArray();
        cluster.Network.ShouldDrop = static message => message.Type == MessageType.Vote; // Delays the election.
        await cluster.TickAsync(30);
        cluster.Network.ShouldDrop = static _ => false;
        await cluster.TickUntilAsync(() => others.Any(member => member.Progress.Role == RaftRole.Leader), "a new leader");
        var elected = cluster.Clock.GetUtcNow();

        await cluster.TickAsync(5);
        Assert.All(others, member => Assert.Equal("x", RunningCluster.Read(member, "/left")));
        await PutAsync(cluster, others[0], "/refreshed", seconds: 60);
        await cluster.TickUntilAsync( // The write may have taken a tick.
            () => cluster.Clock.GetUtcNow() - elected >= TimeSpan.FromMilliseconds(900), "the end of the grace to come near");
        Assert.All(others, member => Assert.Equal("x", RunningCluster.Read(member, "/left")));

        await cluster.TickAsync(12);
        Assert.All(others, member => Assert.Null(RunningCluster.Read(member, "/left")));
        Assert.All(others, member => Assert.Equal("x", RunningCluster.Read(member, "/refreshed")));
    }

    [Fact]
    public async Task With_hours_of_clock_skew_keys_expire_on_time_on_every_member_under_any_leader()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            static options => options,
            name => TimeSpan.FromHours(name switch { "a" => 1, "b" => -2, _ => 0 }),
            "a", "b", "c");
        await cluster.LeaderAsync();

        // The three puts must happen at the same time, and a member whose clock was set back delays writes with a TTL for a few ticks.
        await cluster.TickAsync(5);
        for (var terms = 0; terms < 3; terms++)
        {
            foreach (var member in cluster.Members)
            {
                await PutAsync(cluster, member, $"/{member.Id}", seconds: 20);
            }

            var leader = await cluster.LeaderAsync();
            cluster.Network.Isolate(leader.Id);
            await cluster.TickUntilAsync(
                () => cluster.Members.Any(member => member != leader && member.Progress.Role == RaftRole.Leader), "another leader");
            cluster.Network.Reconnect(leader.Id);
            await cluster.LeaderAsync();
            await cluster.TickUntilAsync(
                () => cluster.Clock.GetUtcNow() > _putAt + TimeSpan.FromSeconds(19.5), "the keys to be nearly due");
            Assert.All(cluster.Members, reader => Assert.All(
                cluster.Members, writer => Assert.Equal("x", RunningCluster.Read(reader, $"/{writer.Id}"))));

            await cluster.TickAsync(15);
            Assert.All(cluster.Members, reader => Assert.All(
                cluster.Members, writer => Assert.Null(RunningCluster.Read(reader, $"/{writer.Id}"))));
        }
    }

    [Theory]
    [InlineData(Dialect.Etcd34, 2)]
    [InlineData(Dialect.Etcd34, -2)]
    [InlineData(Dialect.Etcd23, 2)]
    public async Task A_member_that_restarts_with_a_skewed_clock_and_is_elected_uses_the_time_of_its_voters(Dialect dialect, int hours)
    {
        string? skewed = null;
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { Dialect = dialect },
            name => name == skewed ? TimeSpan.FromHours(hours) : TimeSpan.Zero,
            Names);
        var leader = await cluster.LeaderAsync();
        await cluster.TickAsync(1);
        await PutAsync(cluster, leader, "/k", seconds: 60);
        skewed = Names.Single(name => cluster[name] == leader);
        cluster.Network.ShouldDrop = message => message.Type is MessageType.Vote or MessageType.PreVote && message.From != leader.Id;

        await cluster.CrashAsync(skewed, CrashKind.KillProcess);
        var restarted = await cluster.RestartAsync(skewed);
        await cluster.TickUntilAsync(() => restarted.Progress.Role == RaftRole.Leader, "it to be elected again");

        await cluster.TickUntilAsync(() => cluster.Clock.GetUtcNow() > _putAt + TimeSpan.FromSeconds(59), "the key to be nearly due");
        Assert.All(cluster.Members, member => Assert.Equal("x", RunningCluster.Read(member, "/k")));
        await cluster.TickAsync(30);
        Assert.All(cluster.Members, member => Assert.Null(RunningCluster.Read(member, "/k")));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public async Task A_TTL_requested_before_the_member_has_synced_its_clock_uses_the_cluster_time(int hours)
    {
        string? skewed = null;
        await using var cluster = await RunningCluster.BootstrapAsync(
            static options => options, name => name == skewed ? TimeSpan.FromHours(hours) : TimeSpan.Zero, Names);
        await cluster.LeaderAsync();
        await cluster.TickAsync(1);
        cluster.Network.Isolate(cluster["c"].Id); // Keeps running, so it keeps the cluster time.
        await cluster.StopAsync("b");
        skewed = "a";
        await cluster.CrashAsync("a", CrashKind.KillProcess);
        var restarted = await cluster.RestartAsync("a");

        var putAt = cluster.Clock.GetUtcNow();
        var putting = restarted.Proposals.ProposeAsync(
            RunningMember.Put("/k", "x") with { ExpirationNs = restarted.Clock.NowNs() + (20 * 1_000_000_000L) },
            CancellationToken.None).AsTask();
        await cluster.TickAsync(10);
        Assert.False(putting.IsCompleted);
        cluster.Network.Reconnect(cluster["c"].Id);
        Assert.IsType<ProposalResult.V2Applied>(await cluster.TickUntilDoneAsync(putting));

        await cluster.TickUntilAsync(() => cluster.Clock.GetUtcNow() > putAt + TimeSpan.FromSeconds(19.5), "the key to be nearly due");
        Assert.All(cluster.Members, member => Assert.Equal("x", RunningCluster.Read(member, "/k")));
        await cluster.TickAsync(40);
        Assert.All(cluster.Members, member => Assert.Null(RunningCluster.Read(member, "/k")));
    }

    [Fact]
    public async Task A_stale_heartbeat_queued_while_the_member_was_down_shortens_no_TTL()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(Names);
        var leader = await cluster.LeaderAsync();
        var name = Names.First(name => cluster[name] != leader);
        var id = cluster[name].Id;
        await cluster.CrashAsync(name, CrashKind.KillProcess);
        var stale = new byte[2 * sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(stale.AsSpan(sizeof(long)), leader.Clock.NowNs());
        await cluster.TickAsync(50);

        cluster.Network.Transform = message => message.Type == MessageType.Heartbeat && message.To == id
            ? message with { Context = stale }
            : message;
        var restarted = await cluster.RestartAsync(name);
        await cluster.TickUntilAsync(() => restarted.Clock.NowNs() < leader.Clock.NowNs() - 1_000_000_000L, "the stale heartbeat");
        cluster.Network.Transform = static message => message;
        await PutAsync(cluster, restarted, "/k", seconds: 3);

        await cluster.TickUntilAsync(() => cluster.Clock.GetUtcNow() > _putAt + TimeSpan.FromSeconds(2.8), "the key to be nearly due");
        Assert.Equal("x", RunningCluster.Read(leader, "/k"));
        await cluster.TickAsync(15);
        Assert.Null(RunningCluster.Read(leader, "/k"));
    }

    [Fact]
    public async Task A_member_can_be_removed_after_the_clocks_were_set_back()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(Names);
        var leader = await cluster.LeaderAsync();
        await cluster.PublishedAsync();
        cluster.Clock.StepWallClock(TimeSpan.FromHours(-2));
        var follower = cluster.Members.First(member => member != leader);

        var removing = leader.Changes.RemoveAsync(follower.Id, isForced: false, CancellationToken.None);

        Assert.IsType<MembershipResult.Done>(await cluster.TickUntilDoneAsync(removing.AsTask()));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 1)]
    [InlineData(3, -1)]
    public async Task Keys_from_before_and_after_a_step_live_their_TTL_across_a_crash_of_all_members(int members, int hours)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(Names[..members]);
        var leader = await cluster.LeaderAsync();
        await cluster.TickAsync(1);
        await PutAsync(cluster, leader, "/before", seconds: 10);
        var startedAt = cluster.Clock.GetTimestamp();
        cluster.Clock.StepWallClock(TimeSpan.FromHours(hours));
        await cluster.TickAsync(2);
        await PutAsync(cluster, leader, "/after", seconds: 10);

        await CrashAllAsync();

        await cluster.TickUntilAsync(() => cluster.Clock.GetElapsedTime(startedAt).TotalSeconds > 9.5, "the keys to be nearly due");
        Assert.All(cluster.Members, static member => Assert.Equal("xx", ReadBoth(member)));
        await cluster.TickAsync(20);
        Assert.All(cluster.Members, static member => Assert.Equal("", ReadBoth(member)));

        await CrashAllAsync(); // No TTL needs the offset any longer.
        Assert.All(cluster.Members, member => Assert.Equal(cluster.Clock.GetUtcNow(), member.Clock.GetUtcNow()));

        static string ReadBoth(Member member) => RunningCluster.Read(member, "/before") + RunningCluster.Read(member, "/after");

        async Task CrashAllAsync()
        {
            foreach (var name in Names[..members])
            {
                await cluster.CrashAsync(name, CrashKind.KillProcess);
            }

            foreach (var name in Names[..members])
            {
                await cluster.RestartAsync(name);
            }
        }
    }

    [Fact]
    public async Task A_cluster_that_booted_in_1970_takes_the_true_time()
    {
        var error = TimeSpan.FromDays(56 * 365);
        await using var cluster = await RunningCluster.BootstrapAsync(static options => options, _ => -error, Names);
        await cluster.LeaderAsync();

        cluster.Clock.StepWallClock(error);

        await cluster.TickUntilAsync(() => cluster.Members.All(static member => member.Clock.GetUtcNow().Year == 2026), "the true time");
    }

    [Fact]
    public async Task The_follower_of_an_etcd_takes_a_step_of_its_system_clock()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(Names);
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        cluster.Network.Transform = static message => message.Type == MessageType.Heartbeat ? message with { Context = default } : message;
        await cluster.TickAsync(5);

        cluster.Clock.StepWallClock(TimeSpan.FromHours(-2));

        await cluster.TickUntilAsync(() => follower.Clock.GetUtcNow() == cluster.Clock.GetUtcNow(), "the new time");
    }

    private async Task PutAsync(RunningCluster cluster, Member member, string key, int seconds)
    {
        _putAt = cluster.Clock.GetUtcNow();
        Assert.IsType<ProposalResult.V2Applied>(await cluster.DoAsync(member, RunningMember.Put(key, "x") with
        {
            ExpirationNs = member.Clock.NowNs() + (seconds * 1_000_000_000L),
        }));
    }
}
