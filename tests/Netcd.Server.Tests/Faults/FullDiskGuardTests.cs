using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Server.Driver;
using Netcd.Server.Proposals;
using Netcd.Server.Tests.Cluster;

namespace Netcd.Server.Tests.Faults;

/// <summary>A member with a full disk disconnects its clients only while the cluster commits without it.</summary>
public sealed class FullDiskGuardTests
{
    [Theory]
    [InlineData(RaftRole.Follower)]
    [InlineData(RaftRole.Leader)]
    public async Task One_full_member_of_three_disconnects_its_clients_until_there_is_space(RaftRole role)
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        await cluster.LeaderAsync();
        var full = cluster.Members.First(member => member.Progress.Role == role);
        var start = full.Lockout.NextStart;

        await FillAsync(cluster, full);
        await cluster.TickAsync(3 * cluster.OptionsOf("a").ElectionTicks); // Less than the request timeout.

        Assert.Equal([full], cluster.Members.Where(static member => member.Lockout.IsActive));
        Assert.True(start.IsCancellationRequested);
        Assert.False(full.Lockout.NextStart.IsCancellationRequested);

        cluster.DiskOf(full.Statistics.Self.Name).IsFull = false;
        await cluster.TickUntilAsync(() => !full.Lockout.IsActive, "it accepts clients");
        await cluster.PutAsync(full, "/after", "x");
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 1)] // The leader needs it.
    [InlineData(3, 2)]
    [InlineData(3, 3)]
    public async Task Without_a_quorum_that_can_write_no_client_is_disconnected(int members, int fullMembers)
    {
        await using var cluster = await RunningCluster.BootstrapAsync([.. "abc".Take(members).Select(static name => $"{name}")]);
        var leader = await cluster.LeaderAsync();
        var starts = cluster.Members.Select(static member => member.Lockout.NextStart).ToList();

        await FillAsync(cluster, [.. cluster.Members.OrderBy(member => member == leader).Take(fullMembers)]);
        await cluster.TickAsync(10 * cluster.OptionsOf("a").ElectionTicks);

        Assert.DoesNotContain(starts, static start => start.IsCancellationRequested);
        Assert.Same(leader, cluster.FindLeader());
    }

    /// <summary>An etcd or netcd 0.6.0 does not say whether it commits.</summary>
    [Fact]
    public async Task Under_a_leader_that_says_nothing_no_client_is_disconnected()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var full = cluster.Members.First(member => member != leader);
        cluster.Network.Transform = static message => message.Type == MessageType.Heartbeat ? message with { Reject = false } : message;

        await FillAsync(cluster, full);
        await cluster.TickAsync(10 * cluster.OptionsOf("a").ElectionTicks);

        Assert.False(full.Lockout.IsActive);
    }

    [Theory]
    [InlineData("isolated")]
    [InlineData("the other follower stops")]
    [InlineData("the others fill")]
    public async Task It_accepts_clients_again_once_no_leader_commits_without_it(string change)
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var followers = cluster.Members.Where(member => member != leader).ToList();
        await FillAsync(cluster, followers[0]);
        await cluster.TickUntilAsync(() => followers[0].Lockout.IsActive, "it disconnects its clients");

        switch (change)
        {
            case "isolated":
                cluster.Network.Isolate(followers[0].Id);
                break;
            case "the other follower stops":
                await cluster.StopAsync(followers[1].Statistics.Self.Name);
                break;
            default:
                await FillAsync(cluster, leader, followers[1]);
                break;
        }

        await cluster.TickUntilAsync(() => !followers[0].Lockout.IsActive, "it accepts clients");
    }

    /// <summary>Writes until the space that the members' logs have preallocated is used up.</summary>
    private static async Task FillAsync(RunningCluster cluster, params Member[] members)
    {
        var leader = await cluster.LeaderAsync();
        var put = RunningMember.Put("/fill", new string('x', 512 * 1024));
        Array.ForEach(members, member => cluster.DiskOf(member.Statistics.Self.Name).IsFull = true);
        List<Task<ProposalResult>> puts = [];
        while (members.Any(static member => member.Disk.Problem != DiskProblem.Full))
        {
            Assert.True(puts.Count < 1000, "The disks do not fill.");
            puts.Add(leader.Proposals.ProposeAsync(put, CancellationToken.None).AsTask());
            await cluster.SettleAsync();
        }
    }
}
