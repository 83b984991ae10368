using Netcd.Server.Lifecycle;
using Netcd.Server.Options;
using Netcd.Server.Startup;

namespace Netcd.Server.Tests.Cluster;

/// <summary>--force-new-cluster, left over from a recovery or given on purpose, while the other members are healthy.</summary>
public sealed class ForceNewClusterGuardTests
{
    [Fact]
    public async Task A_leftover_flag_is_refused_if_the_cluster_has_a_quorum_without_this_member()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        await cluster.PutAsync(cluster["b"], "/before", "x");
        await cluster.StopAsync("a");

        var error = await Assert.ThrowsAsync<MemberStartException>(() => ForceAsync(cluster));

        Assert.Contains("2 other members", error.Message, StringComparison.Ordinal);
        Assert.Contains("(b, c)", error.Message, StringComparison.Ordinal);
        Assert.Contains("Take --force-new-cluster away", error.Message, StringComparison.Ordinal);
        await cluster.PutAsync(cluster["b"], "/after", "y");
        var again = await cluster.StartAsync("a", options => options with { ForceNewCluster = false });
        await cluster.TickUntilAsync(() => RunningCluster.Read(again, "/after") == "y", "it to go on with the others");
        Assert.Equal(3, again.Cluster.Members.Count);
    }

    [Fact]
    public async Task Force_despite_quorum_overrides_the_guard()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        await cluster.StopAsync("a");

        var alone = await cluster.StartAsync(
            "a", options => options with { ForceNewCluster = true, ForceDespiteQuorum = true });

        Assert.Equal(alone.Id, Assert.Single(alone.Cluster.Members.Keys));
    }

    /// <summary>After a power failure all members start at once, so querying the others reveals nothing.</summary>
    [Fact]
    public async Task A_leftover_flag_is_ignored_if_members_have_joined_since_it_took_effect()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a");
        await cluster.StopAsync("a");
        await ForceAsync(cluster);
        await cluster.PublishedAsync();
        await JoinAsync(cluster, "b");
        await cluster.StopAsync("b");
        await cluster.StopAsync("a");

        var member = await ForceAsync(cluster);

        Assert.Equal(2, member.Cluster.Members.Count);
        await cluster.StopAsync("a");
        var copy = await Assert.ThrowsAsync<MemberStartException>(() => cluster.StartAsync("a", options => options with
        {
            ForceNewCluster = true,
            AdvertisePeerUrls = ["http://trial:2380"],
            ListenPeerUrls = ["http://0.0.0.0:2380"],
        }));
        Assert.Contains("unless this is a copy", copy.Message, StringComparison.Ordinal);
        await cluster.StartAsync(
            "a", options => options with { ForceNewCluster = false, AdvertisePeerUrls = ["http://a:2380"], ListenPeerUrls = [] });
        await cluster.PutAsync(await cluster.RestartAsync("b"), "/after", "y");
        await cluster.StopAsync("b");
        await cluster.StopAsync("a");
        var alone = await ForceAsync(cluster); // One start in between had no flag, so this use is intentional.
        Assert.Equal(alone.Id, Assert.Single(alone.Cluster.Members.Keys));
    }

    [Fact]
    public async Task A_member_whose_name_does_not_resolve_is_not_taken_for_a_copy()
    {
        const string Url = "http://a.invalid:2380";
        await using var cluster = await RunningCluster.BootstrapAsync("a");
        var options = new MemberOptions { Name = "a", DataDirectory = "a", AdvertisePeerUrls = [Url] };

        Assert.True(await new OwnAddresses(options, cluster.Network, CancellationToken.None).IncludeAnyAsync([Url]));
    }

    /// <summary>The others have no leader now, but will elect one as soon as this member returns.</summary>
    [Theory]
    [InlineData("b")]
    [InlineData("b c")]
    public async Task The_flag_is_refused_if_this_member_would_restore_the_quorum(string otherNames)
    {
        await using var cluster = await StartWithOneSurvivorAsync(otherNames);

        var error = await Assert.ThrowsAsync<MemberStartException>(() => ForceAsync(cluster));

        Assert.Contains("1 other member of cluster", error.Message, StringComparison.Ordinal);
        await cluster.StartAsync("a", options => options with { ForceNewCluster = false });
        await cluster.PutAsync(cluster["b"], "/after", "y");
    }

    [Theory]
    [InlineData("b c d")]
    [InlineData("b c d e")]
    public async Task The_flag_is_accepted_if_there_is_no_quorum_even_with_this_member(string otherNames)
    {
        await using var cluster = await StartWithOneSurvivorAsync(otherNames);

        var alone = await ForceAsync(cluster);

        Assert.Equal(alone.Id, Assert.Single(alone.Cluster.Members.Keys));
    }

    /// <summary>The others dial the member's old URLs, so they never reach the copy.</summary>
    [Fact]
    public async Task A_copy_of_the_directory_may_run_beside_the_cluster_at_other_URLs()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        await cluster.StopAsync("a");

        var alone = await cluster.StartAsync("a", options => options with
        {
            ForceNewCluster = true,
            AdvertisePeerUrls = ["http://trial:2380"],
            ListenPeerUrls = ["http://trial:2380"],
        });

        Assert.Equal(alone.Id, Assert.Single(alone.Cluster.Members.Keys));
    }

    [Theory]
    [InlineData("http://a:2380")]
    [InlineData("http://0.0.0.0:2380")]
    public async Task The_listen_URLs_count_too_because_other_flags_are_ignored_after_the_first_start(string listenUrl)
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        await cluster.StopAsync("a");

        await Assert.ThrowsAsync<MemberStartException>(() => cluster.StartAsync("a", options => options with
        {
            ForceNewCluster = true,
            AdvertisePeerUrls = ["http://localhost:2380"],
            ListenPeerUrls = [listenUrl],
        }));
    }

    [Fact]
    public async Task A_flag_that_was_refused_still_counts_once_the_others_are_gone()
    {
        await using var cluster = await StartWithOneSurvivorAsync("b c");
        await Assert.ThrowsAsync<MemberStartException>(() => ForceAsync(cluster));
        await cluster.StopAsync("b");

        Assert.Single((await ForceAsync(cluster)).Cluster.Members);
    }

    /// <summary>Starts a cluster of "a" and the given members, then stops all but the first of those members.</summary>
    private static async Task<RunningCluster> StartWithOneSurvivorAsync(string otherNames)
    {
        var others = otherNames.Split(' ');
        var cluster = await RunningCluster.BootstrapAsync(["a", .. others]);
        foreach (var name in others[1..])
        {
            await cluster.StopAsync(name);
        }

        await cluster.StopAsync("a");
        return cluster;
    }

    private static async Task JoinAsync(RunningCluster cluster, string name)
    {
        await cluster.TickUntilDoneAsync(cluster["a"].Changes.AddAsync(
            [RunningCluster.UrlOf(name)], isForced: false, CancellationToken.None).AsTask());
        await cluster.StartAsync(name, options => options with
        {
            JoinsExisting = true,
            InitialCluster = [RunningCluster.InitialMemberOf("a"), RunningCluster.InitialMemberOf(name)],
        });
        await cluster.PublishedAsync();
    }

    private static Task<Member> ForceAsync(RunningCluster cluster) =>
        cluster.StartAsync("a", options => options with { ForceNewCluster = true });
}
