using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Options;
using Netcd.TestKit.Network;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Adding a member cannot cost the cluster its quorum: it joins as a learner and is promoted once it has caught up.</summary>
public class LearnerTests
{
    private static readonly string[] InitialMembers = ["a", "b", "c"];

    [Theory]
    [InlineData("a")]
    [InlineData("a", "b", "c")]
    public async Task A_member_that_never_starts_is_harmless_and_can_be_removed(params string[] names)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(names);
        var leader = await cluster.LeaderAsync();

        var added = AssertDone(await AddAsync(cluster, leader, "http://wrong:2380"));
        await cluster.TickAsync(200);

        Assert.Equal(RaftRole.Leader, leader.Progress.Role);
        await cluster.PutAsync(leader, "/k", "x");
        var status = await leader.ReadStatusAsync();
        Assert.Equal((names.Length, (names.Length / 2) + 1), (status.VoterCount, status.Quorum));
        Assert.Equal(names.Length - status.Quorum, status.MayLose);
        Assert.Equal((0UL, null), RowsOf(status, added).Select(row => (row.Match, row.ReachableSince)).Single());
        Assert.True(leader.Cluster.Members[added.Id].IsLearner);

        AssertDone(
            await cluster.TickUntilDoneAsync(leader.Changes.RemoveAsync(added.Id, isForced: false, CancellationToken.None).AsTask()));
        await cluster.PutAsync(leader, "/k", "y");
        Assert.Equal(names.Length, leader.Cluster.Members.Count);
    }

    [Fact]
    public async Task A_new_member_starts_from_a_snapshot_that_does_not_cover_its_first_proposal()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        await cluster.PutAsync(leader, "/k", "x");
        Assert.Equal(0, cluster.Network.SnapshotCount); // A bootstrap needs none.
        var added = AssertDone(await AddAsync(cluster, leader, RunningCluster.UrlOf("d")));

        cluster.Network.ShouldDrop = message => message.From == added.Id && message.Reject;
        var joined = await cluster.StartAsync("d", static options => Joining(options, ["a", "b", "c", "d"]));
        await cluster.TickAsync(10);
        Assert.False(leader.Cluster.Members[added.Id].IsStarted);

        cluster.Network.ShouldDrop = static message => message.Type == MessageType.Propose; // An etcd would not repeat it so soon.
        await cluster.TickAsync(5);
        Assert.True(joined.Cluster.Members[added.Id].HasPublished);
        Assert.Equal((1, "x"), (cluster.Network.SnapshotCount, RunningCluster.Read(joined, "/k")));
    }

    [Fact]
    public async Task A_started_learner_is_promoted_automatically_and_only_then_healthy()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a");
        var leader = cluster["a"];
        await cluster.PutAsync(leader, "/k", "x");

        var added = AssertDone(await AddAsync(cluster, leader, RunningCluster.UrlOf("b")));
        Assert.Equal(1, (await leader.ReadStatusAsync()).VoterCount);
        var joined = await JoinAsync(cluster, "b", "a", "b");
        await cluster.TickUntilAsync(() => !joined.Cluster.Members[added.Id].IsLearner, "it to become a voter");

        var status = await leader.ReadStatusAsync();
        Assert.Equal((2, 2, 0), (status.VoterCount, status.ReachableVoterCount, status.MayLose));
        Assert.Equal("replicate", RowsOf(status, added).Single().State);
        Assert.Equal("x", RunningCluster.Read(joined, "/k"));
        Assert.True(await cluster.TickUntilDoneAsync(
            joined.IsHealthyAsync(TimeSpan.FromSeconds(5), CancellationToken.None)));
    }

    [Fact]
    public async Task An_isolated_learner_is_unhealthy_and_blocks_further_additions_until_it_has_caught_up()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(InitialMembers);
        var leader = await cluster.LeaderAsync();
        var added = AssertDone(await AddAsync(cluster, leader, RunningCluster.UrlOf("d")));
        cluster.Network.Isolate(added.Id);
        var joined = await cluster.StartAsync("d", options => Joining(options, ["a", "b", "c", "d"]));
        await cluster.TickAsync(50);

        Assert.False(await joined.IsHealthyAsync(TimeSpan.FromSeconds(1), CancellationToken.None));
        Assert.True(leader.Cluster.Members[added.Id].IsLearner);
        Assert.Equal(
            MembershipFailure.TooManyLearners,
            Assert.IsType<MembershipResult.Failed>(await AddAsync(cluster, leader, "http://e:2380")).Failure);

        cluster.Network.Reconnect(added.Id);
        await cluster.TickUntilAsync(() => !leader.Cluster.Members[added.Id].IsLearner, "it to become a voter");
        AssertDone(await AddAsync(cluster, leader, "http://e:2380"));
    }

    [Fact]
    public async Task A_promotion_that_is_in_flight_or_applied_is_not_proposed_again()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(InitialMembers);
        var leader = await cluster.LeaderAsync();
        var added = AssertDone(await AddAsync(cluster, leader, RunningCluster.UrlOf("d")));

        Task<MembershipResult>[] proposals = [leader.Learners.ProposeAsync(added.Id), leader.Learners.ProposeAsync(added.Id)];
        var results = await cluster.TickUntilDoneAsync(Task.WhenAll(proposals));
        var late = await cluster.TickUntilDoneAsync(leader.Learners.ProposeAsync(added.Id));

        // A second entry would fail, as the member is no learner then.
        Assert.All([.. results, late], result => Assert.False(AssertDone(result).IsLearner));
    }

    [Fact]
    public async Task A_new_leader_promotes_a_learner_that_the_old_one_added()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(InitialMembers);
        var leader = await cluster.LeaderAsync();
        var added = AssertDone(await AddAsync(cluster, leader, RunningCluster.UrlOf("d")));
        await cluster.StopAsync(leader.Statistics.Self.Name);

        var next = await cluster.LeaderAsync();
        var joined = await cluster.StartAsync("d", options => Joining(options, ["a", "b", "c", "d"]));

        await cluster.TickUntilAsync(() => !next.Cluster.Members[added.Id].IsLearner, "it to become a voter");
        Assert.Equal(added.Id, joined.Id);
    }

    [Fact]
    public async Task A_member_can_be_added_while_another_is_down()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(InitialMembers);
        var leader = await cluster.LeaderAsync();
        cluster.Network.Isolate(cluster.Members.First(member => member != leader).Id);

        AssertDone(await AddAsync(cluster, leader, "http://d:2380"));
    }

    [Fact]
    public async Task Adding_a_member_without_a_quorum_fails_immediately()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(InitialMembers);
        var leader = await cluster.LeaderAsync();
        foreach (var other in cluster.Members.Where(member => member != leader))
        {
            cluster.Network.Isolate(other.Id);
        }

        var refused = Assert.IsType<MembershipResult.Failed>(
            await leader.Changes.AddAsync(["http://d:2380"], isForced: false, CancellationToken.None));

        Assert.Equal(MembershipFailure.Unhealthy, refused.Failure);
        Assert.Contains("1 of 3 voters are connected and 2 are needed", refused.Explanation, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_client_URL_of_a_member_is_rejected_as_a_peer_URL()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a");
        await cluster.TickUntilAsync(() => cluster["a"].Published.IsCompletedSuccessfully, "it to publish its client URL");

        var refused = Assert.IsType<MembershipResult.Failed>(await AddAsync(cluster, cluster["a"], "http://a:2379"));

        Assert.Equal(MembershipFailure.BadPeerUrl, refused.Failure);
        Assert.Equal("http://a:2379 is where member a serves clients; give a peer URL", refused.Explanation);
    }

    /// <summary>etcd-operator adds a learner before its pod, and so its name, exists.</summary>
    [Fact]
    public async Task A_learner_is_added_before_its_host_name_resolves()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a");
        await cluster.TickUntilAsync(() => cluster["a"].Published.IsCompletedSuccessfully, "it to publish its client URL");

        var added = AssertDone(await cluster.TickUntilDoneAsync(
            cluster["a"].Changes.AddLearnerAsync(["http://b.invalid:2380"], CancellationToken.None).AsTask()));

        Assert.True(added.IsLearner);
    }

    [Fact]
    public async Task A_forced_addition_adds_a_voter_immediately_as_in_etcd()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a");

        var added = AssertDone(await cluster.TickUntilDoneAsync(
            cluster["a"].Changes.AddAsync(["http://b:2380"], isForced: true, CancellationToken.None).AsTask()));

        Assert.False(added.IsLearner);
        await cluster.TickUntilAsync(() => cluster["a"].Progress.Role != RaftRole.Leader, "the quorum to be missed");
    }

    [Theory]
    [InlineData("http://a:2379", "is where member a serves clients")]
    [InlineData("http://d.invalid:2380", "does not resolve")]
    [InlineData("http://other-name-of-b:2380", "a member of this cluster listens")]
    [InlineData("http://d:2380", null)]
    public async Task In_the_2_3_dialect_the_URLs_of_a_new_member_are_validated(string url, string? problem)
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { Dialect = Dialect.Etcd23 }, InitialMembers);
        var leader = await cluster.LeaderAsync();
        await cluster.TickAsync(60);
        var members = await cluster.Network.GetMembersAsync(RunningCluster.UrlOf("b"), default, CancellationToken.None);
        var version = await cluster.Network.GetVersionAsync(RunningCluster.UrlOf("b"), default, CancellationToken.None);
        cluster.Network.SetResponses("http://other-name-of-b:2380", () => members!, () => version!);

        var result = await AddAsync(cluster, leader, url);

        if (problem is null)
        {
            Assert.False(AssertDone(result).IsLearner); // etcd 2.3 has no learners.
            return;
        }

        var refused = Assert.IsType<MembershipResult.Failed>(result);
        Assert.Equal(MembershipFailure.BadPeerUrl, refused.Failure);
        Assert.Contains(problem, refused.Explanation, StringComparison.Ordinal);
        AssertDone(await cluster.TickUntilDoneAsync(
            leader.Changes.AddAsync([url], isForced: true, CancellationToken.None).AsTask()));
    }

    [Fact]
    public async Task In_the_2_3_dialect_a_cluster_of_one_adds_a_second_voter_only_when_forced()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            options => options with { Dialect = options.JoinsExisting ? null : Dialect.Etcd23 }, "a");
        var refused = Assert.IsType<MembershipResult.Failed>(await AddAsync(cluster, cluster["a"], "http://b:2380"));
        Assert.Equal(MembershipFailure.NotEnoughStarted, refused.Failure);

        AssertDone(await cluster.TickUntilDoneAsync(
            cluster["a"].Changes.AddAsync([RunningCluster.UrlOf("b")], isForced: true, CancellationToken.None).AsTask()));
        var joined = await JoinAsync(cluster, "b", "a", "b");

        await cluster.PutAsync(joined, "/k", "x");
    }

    [Fact]
    public async Task A_learner_whose_cluster_is_lost_becomes_the_sole_voter_with_force_new_cluster()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(InitialMembers);
        var leader = await cluster.LeaderAsync();
        await cluster.PutAsync(leader, "/k", "x");
        var added = AssertDone(await AddAsync(cluster, leader, RunningCluster.UrlOf("d")));
        foreach (var other in cluster.Members.Where(member => member != leader))
        {
            cluster.Network.Isolate(other.Id); // Prevents the promotion from committing.
        }

        var joined = await cluster.StartAsync("d", options => Joining(options, ["a", "b", "c", "d"]));
        await cluster.TickUntilAsync(() => RunningCluster.Read(joined, "/k") == "x", "it to catch up");
        foreach (var name in (string[])["a", "b", "c", "d"])
        {
            await cluster.StopAsync(name);
        }

        var alone = await cluster.StartAsync("d", options => options with { ForceNewCluster = true });
        await cluster.TickUntilAsync(() => alone.Published.IsCompletedSuccessfully, "it to publish itself");

        Assert.Equal(added.Id, Assert.Single(alone.Cluster.Members.Keys));
        Assert.False(alone.Cluster.Members[added.Id].IsLearner);
        await cluster.PutAsync(alone, "/after", "y");
    }

    [Fact]
    public async Task A_standby_gets_no_vote_from_any_member_until_it_is_promoted()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            static options => options with { AddsStandbyLearners = options.Name == "a" }, "a", "b");
        var standby = AssertDone(await AddLearnerAsync(cluster, cluster["a"], "c"));
        var leader = await cluster.LeaderAsync();
        Assert.Equal(MembershipFailure.LearnerNotReady, FailureOf(await PromoteAsync(cluster, leader, standby)));
        await JoinAsync(cluster, "c", "a", "b", "c");
        await cluster.TickUntilDoneAsync(leader.TransferLeadershipAsync(cluster["b"].Id));
        await cluster.TickAsync(100);
        Assert.True(cluster["b"].Cluster.Members[standby.Id].IsLearner);

        cluster.Network.Isolate(standby.Id); // It has the whole log, but a vote for it could cost the quorum.
        Assert.Equal(MembershipFailure.LearnerNotReady, FailureOf(await PromoteAsync(cluster, cluster["b"], standby)));
        cluster.Network.Reconnect(standby.Id);

        Assert.False(AssertDone(await PromoteAsync(cluster, cluster["b"], standby)).IsLearner);
        Assert.Equal(MembershipFailure.NotLearner, FailureOf(await PromoteAsync(cluster, cluster["b"], standby)));
    }

    [Fact]
    public async Task A_follower_without_the_leaders_verdict_promotes_only_a_learner_that_has_caught_up()
    {
        await using var cluster = await BootstrapWithStandbysAsync(learnersMax: 1, "a", "b");
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.Single(member => member != leader);
        var standby = AssertDone(await AddLearnerAsync(cluster, leader, "c"));
        var joined = await JoinAsync(cluster, "c", "a", "b", "c");
        cluster.Network.PromotionVerdict = null;
        cluster.Network.ShouldDrop = message => message.To == standby.Id && message.Entries.Count > 0;
        await V3ReplicationTests.PutAsync(cluster, leader, "k", "v");

        Assert.Equal(MembershipFailure.LearnerNotReady, FailureOf(await PromoteAsync(cluster, follower, standby)));

        cluster.Network.ShouldDrop = static _ => false;
        await cluster.TickUntilAsync(() => V3ReplicationTests.Read(joined, "k") == "v", "it to catch up");
        Assert.False(AssertDone(await PromoteAsync(cluster, follower, standby)).IsLearner);
    }

    [Fact]
    public async Task Standbys_are_limited_but_do_not_block_a_new_voter()
    {
        await using var cluster = await BootstrapWithStandbysAsync(learnersMax: 2, "a");
        var leader = cluster["a"];
        var first = AssertDone(await AddLearnerAsync(cluster, leader, "b"));
        await JoinAsync(cluster, "b", "a", "b");
        var second = AssertDone(await AddLearnerAsync(cluster, leader, "c"));
        await JoinAsync(cluster, "c", "a", "b", "c");
        var refused = Assert.IsType<MembershipResult.Failed>(await AddLearnerAsync(cluster, leader, "d"));
        Assert.Equal(MembershipFailure.TooManyLearners, refused.Failure);

        var voter = AssertDone(await AddAsync(cluster, leader, RunningCluster.UrlOf("d")));
        var joined = await JoinAsync(cluster, "d", "a", "b", "c", "d");
        await cluster.TickUntilAsync(() => !joined.Cluster.Members[voter.Id].IsLearner && joined.Cluster.Members[first.Id].IsLearner, "it");
        await cluster.TickAsync(50);

        Assert.All(cluster.Members, member => Assert.Equal(
            new[] { first.Id, second.Id }.Order(), member.Cluster.Members.Values.Where(row => row.IsLearner).Select(row => row.Id)));

        Assert.Contains("promote or remove one", refused.Explanation, StringComparison.Ordinal);
        await cluster.PutAsync(leader, "/k", "x");
        await cluster.TickAsync(5);
        AssertDone(await PromoteAsync(cluster, leader, first));
        AssertDone(await AddLearnerAsync(cluster, leader, "e"));
        Assert.Equal("x", RunningCluster.Read(await JoinAsync(cluster, "e", "a", "b", "c", "d", "e"), "/k"));
    }

    [Fact]
    public async Task A_second_learner_is_refused_while_a_member_is_down()
    {
        await using var cluster = await BootstrapWithStandbysAsync(learnersMax: 2, InitialMembers);
        AssertDone(await AddLearnerAsync(cluster, cluster["a"], "d"));
        var down = cluster["c"].Id;
        await cluster.StopAsync("c");

        var refused = Assert.IsType<MembershipResult.Failed>(await AddLearnerAsync(cluster, cluster["a"], "e"));

        Assert.StartsWith($"member {down} is down, and may be an etcd member", refused.Explanation, StringComparison.Ordinal);

        await cluster.RestartAsync("c");
        await cluster.PublishedAsync();
        AssertDone(await AddLearnerAsync(cluster, cluster["a"], "e"));
    }

    [Fact]
    public async Task A_repeated_addition_reports_the_URL_and_not_the_limit()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a");
        AssertDone(await AddAsync(cluster, cluster["a"], RunningCluster.UrlOf("b")));

        Assert.Equal(MembershipFailure.PeerUrlExists, FailureOf(await AddAsync(cluster, cluster["a"], RunningCluster.UrlOf("b"))));
        Assert.Equal(MembershipFailure.PeerUrlExists, FailureOf(await AddLearnerAsync(cluster, cluster["a"], "b")));
    }

    [Theory]
    [InlineData("3.5.30", true)]
    [InlineData("3.5.31", false)]
    public async Task A_second_learner_is_added_only_beside_an_etcd_that_would_list_it_as_one(string release, bool hasRoom)
    {
        await using var cluster = await BootstrapWithStandbysAsync(learnersMax: 2, InitialMembers);
        var (netcd, etcd) = (cluster["a"], cluster["c"]);
        await cluster.TickAsync(60);
        AssertDone(await AddLearnerAsync(cluster, netcd, "d"));
        cluster.Network.IsEtcd = static url => url == RunningCluster.UrlOf("c");
        cluster.Network.SetResponses(RunningCluster.UrlOf("c"), () => InquiryResponses.MembersOf(etcd), () => new(release, "3.4.0"));

        var second = await AddLearnerAsync(cluster, netcd, "e");
        var voter = AssertDone(await AddAsync(cluster, netcd, RunningCluster.UrlOf("f")));

        Assert.Equal((hasRoom, hasRoom), (second is MembershipResult.Done, voter.IsLearner));
        Assert.True(hasRoom || ((MembershipResult.Failed)second).Explanation!.StartsWith(
            $"member {etcd.Id} is etcd 3.5.31, which allows only one learner", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Beside_an_etcd_that_allows_one_learner_the_removal_of_that_makes_room()
    {
        await using var cluster = await BootstrapWithStandbysAsync(learnersMax: 2, InitialMembers);
        var (netcd, etcd) = (cluster["a"], cluster["c"]);
        await cluster.PutAsync(netcd, "/k", "x");
        var first = AssertDone(await AddLearnerAsync(cluster, netcd, "d"));
        cluster.Network.IsEtcd = static url => url == RunningCluster.UrlOf("c");
        cluster.Network.SetResponses(RunningCluster.UrlOf("c"), () => InquiryResponses.MembersOf(etcd), () => new("3.5.31", "3.4.0"));

        var refused = Assert.IsType<MembershipResult.Failed>(await AddLearnerAsync(cluster, netcd, "e"));

        Assert.EndsWith($"promote or remove {first.Id}", refused.Explanation, StringComparison.Ordinal);
        AssertDone(await RemoveAsync(cluster, netcd, first.Id));
        AssertDone(await AddLearnerAsync(cluster, netcd, "e"));
        Assert.Equal("x", RunningCluster.Read(await JoinAsync(cluster, "e", "a", "b", "c", "e"), "/k"));
    }

    [Fact]
    public async Task The_removal_of_a_voter_that_never_started_allows_further_changes()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            static options => options with { Dialect = options.JoinsExisting ? null : Dialect.Etcd23 }, "a", "b");
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.Single(member => member != leader);
        await cluster.PutAsync(leader, "/k", "x");
        await cluster.TickAsync(60);
        var absent = AssertDone(await AddAsync(cluster, leader, "http://wrong:2380"));

        var addition = Assert.IsType<MembershipResult.Failed>(await AddAsync(cluster, leader, RunningCluster.UrlOf("c")));
        var removal = Assert.IsType<MembershipResult.Failed>(await RemoveAsync(cluster, leader, follower.Id));

        Assert.EndsWith("start the members that were added before, or remove them", addition.Explanation, StringComparison.Ordinal);
        Assert.EndsWith("start or remove those that did not", removal.Explanation, StringComparison.Ordinal);
        AssertDone(await RemoveAsync(cluster, leader, absent.Id));
        AssertDone(await AddAsync(cluster, leader, RunningCluster.UrlOf("c")));
        var joined = await JoinAsync(cluster, "c", "a", "b", "c");
        AssertDone(await RemoveAsync(cluster, leader, follower.Id));
        Assert.Equal("x", RunningCluster.Read(joined, "/k"));
    }

    [Fact]
    public async Task A_learner_that_an_etcd_lists_as_a_voter_is_not_promoted()
    {
        await using var cluster = await RunningCluster.BootstrapAsync(
            static options => options with { AddsStandbyLearners = true }, "a", "b"); // Without a status they look like etcds.
        var leader = await cluster.LeaderAsync();
        var etcd = cluster.Members.Single(member => member != leader);
        var standby = AssertDone(await AddLearnerAsync(cluster, leader, "c"));
        await JoinAsync(cluster, "c", "a", "b", "c");
        var view = InquiryResponses.MembersOf(leader);
        cluster.Network.SetResponses(
            RunningCluster.UrlOf(etcd.Statistics.Self.Name),
            () => view with { Members = [.. view.Members.Select(static member => member with { IsLearner = false })] },
            () => InquiryResponses.VersionOf(etcd));

        var refused = Assert.IsType<MembershipResult.Failed>(await PromoteAsync(cluster, leader, standby));

        Assert.StartsWith($"member {etcd.Id} is an etcd that lists {standby.Id} as a voter", refused.Explanation, StringComparison.Ordinal);
        Assert.True(leader.Cluster.Members[standby.Id].IsLearner);

        Assert.EndsWith("remove the learner and add it again as the only one", refused.Explanation, StringComparison.Ordinal);
        await cluster.PutAsync(leader, "/k", "x");
        await cluster.StopAsync("c");
        AssertDone(await RemoveAsync(cluster, leader, standby.Id));
        await cluster.TickAsync(10); // The new ID is derived from the second.
        var again = AssertDone(await AddLearnerAsync(cluster, leader, "c"));
        cluster.Network.SetResponses(
            RunningCluster.UrlOf(etcd.Statistics.Self.Name),
            () => InquiryResponses.MembersOf(etcd),
            () => InquiryResponses.VersionOf(etcd));
        cluster.PrepareDisk("c");
        var joined = await JoinAsync(cluster, "c", "a", "b", "c");
        Assert.False(AssertDone(await PromoteAsync(cluster, leader, again)).IsLearner);
        Assert.Equal("x", RunningCluster.Read(joined, "/k"));
    }

    private static async Task<RunningCluster> BootstrapWithStandbysAsync(int learnersMax, params string[] names)
    {
        var cluster = await RunningCluster.BootstrapAsync(
            options => options with { AddsStandbyLearners = true, LearnersMax = learnersMax, ServesV3 = true }, names);
        cluster.Network.Status = MemoryNetwork.NetcdStatus;
        return cluster;
    }

    private static Task<MembershipResult> AddLearnerAsync(RunningCluster cluster, Member through, string name) =>
        cluster.TickUntilDoneAsync(through.Changes.AddLearnerAsync([RunningCluster.UrlOf(name)], CancellationToken.None).AsTask());

    private static Task<MembershipResult> PromoteAsync(RunningCluster cluster, Member through, MemberRecord learner) =>
        cluster.TickUntilDoneAsync(through.Learners.PromoteAsync(learner.Id, isForwarded: false, CancellationToken.None));

    private static Task<MembershipResult> RemoveAsync(RunningCluster cluster, Member through, MemberId id) =>
        cluster.TickUntilDoneAsync(through.Changes.RemoveAsync(id, isForced: false, CancellationToken.None).AsTask());

    private static MembershipFailure FailureOf(MembershipResult result) => Assert.IsType<MembershipResult.Failed>(result).Failure;

    private static IEnumerable<MemberStatus> RowsOf(ClusterStatus status, MemberRecord member) =>
        status.Members.Where(row => row.Id == $"{member.Id}");

    private static Task<MembershipResult> AddAsync(RunningCluster cluster, Member through, string url) =>
        cluster.TickUntilDoneAsync(through.Changes.AddAsync([url], isForced: false, CancellationToken.None).AsTask());

    private static MemberRecord AssertDone(MembershipResult result) => Assert.IsType<MembershipResult.Done>(result).Member;

    private static async Task<Member> JoinAsync(RunningCluster cluster, string name, params string[] listed)
    {
        var joined = await cluster.StartAsync(name, options => Joining(options, listed));
        await cluster.TickUntilAsync(() => joined.Published.IsCompletedSuccessfully, $"{name} to publish itself");
        return joined;
    }

    private static MemberOptions Joining(MemberOptions options, string[] listed) => options with
    {
        JoinsExisting = true,
        Dialect = null,
        InitialCluster = [.. listed.Select(RunningCluster.InitialMemberOf)],
    };
}
