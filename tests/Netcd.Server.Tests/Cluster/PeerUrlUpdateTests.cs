using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Logging;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Peer URL updates that are rejected because they would make the member or a quorum unreachable.</summary>
public sealed class PeerUrlUpdateTests
{
    private static readonly string[] InitialMembers = ["a", "b", "c"];

    [Theory]
    [InlineData(Dialect.Etcd34, "http://a:2379", "is where member a serves clients")]
    [InlineData(Dialect.Etcd34, "http://other-name-of-b:2380", "resolves to the address where member b listens")]
    [InlineData(Dialect.Etcd23, "http://a:2379", "is where member a serves clients")]
    [InlineData(Dialect.Etcd23, "http://other-name-of-b:2380", "resolves to the address where member b listens")]
    public async Task An_unusable_peer_URL_is_rejected_unless_forced(Dialect dialect, string url, string problem)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(options => options with { Dialect = dialect }, InitialMembers);
        var leader = await cluster.LeaderAsync();
        await cluster.TickAsync(60);
        await RespondAtAsync(cluster, "http://other-name-of-b:2380");

        var refused = Assert.IsType<MembershipResult.Failed>(await MoveAsync(cluster, leader, "c", url));

        Assert.Equal(MembershipFailure.BadPeerUrl, refused.Failure);
        Assert.Contains(problem, refused.Explanation, StringComparison.Ordinal);
        Assert.Equal(1, leader.Guards.CountOf(Guard.MembershipCheck));
        Assert.IsType<MembershipResult.Done>(await cluster.TickUntilDoneAsync(leader.Changes.UpdateAsync(
            cluster["c"].Id, [url], isForced: true, CancellationToken.None).AsTask()));
    }

    [Fact]
    public async Task One_member_may_move_to_a_name_that_does_not_resolve_yet()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(InitialMembers);
        var leader = await cluster.LeaderAsync();
        await cluster.TickAsync(60);

        Assert.IsType<MembershipResult.Done>(await MoveAsync(cluster, leader, "c", "http://c.invalid:2380"));
        Assert.Equal(0, leader.Guards.CountOf(Guard.MembershipCheck));
    }

    [Theory]
    [InlineData("a b c")]
    [InlineData("a b c d")]
    [InlineData("a b c d e")]
    public async Task The_next_member_is_moved_only_once_the_previous_one_responds_at_its_new_URL(string names)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(names.Split(' '));
        var leader = await cluster.LeaderAsync();
        await cluster.TickAsync(60);
        var followers = cluster.Members.Where(member => member != leader).Select(member => member.Statistics.Self.Name).ToArray();
        var (first, second) = (followers[0], followers[1]);
        var moved = cluster[first].Id;
        Assert.IsType<MembershipResult.Done>(await MoveAsync(cluster, leader, first, "http://new-first:2380"));

        var refused = Assert.IsType<MembershipResult.Failed>(await MoveAsync(cluster, leader, second, "http://new-second:2380"));

        Assert.Equal(MembershipFailure.UnsafeMove, refused.Failure);
        Assert.Contains(
            $"1 of the {cluster.Members.Count() - 1} other voters do not respond at theirs; first start {first} ({moved}) at its",
            refused.Explanation,
            StringComparison.Ordinal);
        await cluster.StopAsync(first);
        await cluster.StartAsync(first, options => options with { AdvertisePeerUrls = ["http://new-first:2380"] });
        await RespondAtAsync(cluster, "http://new-first:2380");
        Assert.IsType<MembershipResult.Done>(await MoveAsync(cluster, leader, second, "http://new-second:2380"));
    }

    [Fact]
    public async Task A_member_that_is_not_yet_at_its_own_new_URL_refuses_to_move_another()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(InitialMembers);
        await cluster.LeaderAsync();
        await cluster.TickAsync(60);
        Assert.IsType<MembershipResult.Done>(await MoveAsync(cluster, cluster["a"], "a", "http://new-a:2380"));

        var refused = Assert.IsType<MembershipResult.Failed>(await MoveAsync(cluster, cluster["a"], "b", "http://new-b:2380"));

        Assert.Contains($"first start a ({cluster["a"].Id})", refused.Explanation, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_move_to_TLS_at_the_same_address_does_not_wait_for_the_previous_one()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(InitialMembers);
        var leader = await cluster.LeaderAsync();
        var followers = InitialMembers.Where(name => cluster[name] != leader).ToArray();
        Assert.IsType<MembershipResult.Done>(await MoveAsync(cluster, leader, followers[0], $"https://{followers[0]}:2380"));

        Assert.IsType<MembershipResult.Failed>(await MoveAsync(cluster, leader, followers[1], $"https://{followers[1]}:2381"));
        Assert.IsType<MembershipResult.Done>(await cluster.TickUntilDoneAsync(leader.Changes.UpdateAsync(
            leader.Id, [$"https://{leader.Statistics.Self.Name}:2380"], isForced: false, CancellationToken.None).AsTask()));
    }

    [Fact]
    public async Task A_sole_member_may_be_moved_to_any_URL()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a");

        Assert.IsType<MembershipResult.Done>(await MoveAsync(cluster, cluster["a"], "a", "http://elsewhere.invalid:2380"));
    }

    [Fact]
    public async Task More_than_64_URLs_are_rejected()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a");
        string[] urls = [.. Enumerable.Range(0, 65).Select(static number => $"http://host{number}:2380")];
        var changes = cluster["a"].Changes;

        MembershipResult[] results =
        [
            await changes.AddAsync(urls, isForced: true, default),
            await changes.UpdateAsync(cluster["a"].Id, urls, isForced: true, default),
        ];

        Assert.All(results, static result =>
            Assert.Equal("a member has at most 64 peer URLs", Assert.IsType<MembershipResult.Failed>(result).Explanation));
        Assert.IsType<MembershipResult.Done>(await changes.UpdateAsync(cluster["a"].Id, urls[..64], isForced: true, default));
    }

    /// <summary>Makes a member of the cluster respond at the given URL.</summary>
    private static async Task RespondAtAsync(RunningCluster cluster, string url)
    {
        var members = await cluster.Network.GetMembersAsync(RunningCluster.UrlOf("b"), default, CancellationToken.None);
        var version = await cluster.Network.GetVersionAsync(RunningCluster.UrlOf("b"), default, CancellationToken.None);
        cluster.Network.SetResponses(url, () => members!, () => version!);
    }

    private static Task<MembershipResult> MoveAsync(RunningCluster cluster, Member through, string name, string url) =>
        cluster.TickUntilDoneAsync(
            through.Changes.UpdateAsync(cluster[name].Id, [url], isForced: false, CancellationToken.None).AsTask());
}
