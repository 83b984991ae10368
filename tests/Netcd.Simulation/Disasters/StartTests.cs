using Netcd.Ctl.Tools.Recovery;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Logging;
using Netcd.TestKit.Files;
using static Netcd.Simulation.Disasters.MemberFate;

namespace Netcd.Simulation.Disasters;

/// <summary>Starts by an operator who has not asked <c>recover</c>.</summary>
public sealed class StartTests
{
    private readonly ClusterPast _past = ClusterPast.Of(voters: 3, members: 4, wasRestored: false);

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    public void An_empty_member_elects_nobody_under_its_old_ID(bool joins, bool restarts)
    {
        var cluster = Boot(Current, Stale, Wiped, Gone);
        var empty = cluster.Hosts[2];
        empty.Options = joins ? empty.Options with { JoinsExisting = true, InitialCluster = cluster.Hosts[3].Options.InitialCluster }
            : empty.Options with { Archive = null }; // Beside its backup, it would not start at all.
        Start(cluster, joins ? [1, 2] : [2, 1]);
        if (restarts)
        {
            empty.CutPower(CrashKind.KillProcess);
            Start(cluster, 2);
        }

        Assert.Null(cluster.FindLeader());
        Start(cluster, 0);
        cluster.Await("it to catch up", () => empty.HasPublished && DisasterCluster.Has(empty.Member, "new3"));
        cluster.FindLeader()!.CutPower(CrashKind.KillProcess);
        cluster.Write("it votes again");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_empty_member_that_has_only_heard_a_leader_elects_nobody(bool restarts)
    {
        var cluster = Boot(Current, Current, Wiped, Gone);
        var empty = cluster.Hosts[2];
        empty.Options = empty.Options with { Archive = null }; // Beside its backup, it would not start at all.
        Start(cluster, 2);
        cluster.Hosts[..2].ForEach(static host => host.Start());
        cluster.Await("an entry", () => empty.Member!.Progress.CommitIndex > 3);
        var leader = cluster.FindLeader()!;
        leader.CutPower(CrashKind.KillProcess);
        if (restarts)
        {
            cluster.Pass(seconds: 0.2);
            empty.CutPower(CrashKind.KillProcess);
            empty.Start();
        }

        cluster.Pass(seconds: 10);

        Assert.Null(cluster.FindLeader());
        Assert.NotEqual(0, empty.Member!.Guards.CountOf(Guard.EmptyVoter));
        leader.Start();
        cluster.Await("it to catch up", () => empty.HasPublished && !empty.Files.FileExists("/data/member/abstains"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_quorum_founds_a_new_cluster_at_an_old_URL(bool isStoreDown)
    {
        var cluster = BootWithNewToken();
        cluster.Bucket!.IsDown = isStoreDown;

        Start(cluster, 0, 1);
        Assert.Equal(isStoreDown, cluster.FindLeader() is null);
        cluster.Bucket.IsDown = false;
        cluster.Write("first");
        Start(cluster, 2);
        Assert.True(cluster.Hosts[2].HasPublished);
    }

    [Fact]
    public void An_empty_quorum_founds_nothing_if_the_member_with_the_data_starts_with_it()
    {
        for (var seed = 0; seed < 10; seed++)
        {
            var cluster = new DisasterCluster(voters: 3, [new(), new(), _past.Current[2]], bucket: null, ClusterPast.HourAfter + seed);
            cluster.Hosts[..2].ForEach(static host => host.Start());
            cluster.Await("both to run", () => cluster.Hosts[..2].TrueForAll(static host => host.Member is not null));

            Start(cluster, 2);

            cluster.Await("the data", () => cluster.Hosts.TrueForAll(static host => DisasterCluster.Has(host.ServingMember, "new3")));
        }
    }

    [Fact]
    public void A_member_that_has_stopped_before_it_published_itself_starts_again()
    {
        var cluster = new DisasterCluster(voters: 3, [new(), new(), new()], bucket: null, hour: 1);
        Start(cluster, 2);
        cluster.Hosts[2].CutPower(CrashKind.KillProcess);

        Start(cluster, 0, 1, 2);

        Assert.True(cluster.Hosts[2].HasPublished);
    }

    [Fact]
    public void A_member_that_has_run_without_client_URLs_starts_again()
    {
        var cluster = Boot(Current, Current, Current);
        var host = cluster.Hosts[2];
        host.Options = host.Options with { AdvertiseClientUrls = [] };
        Start(cluster, 0, 1, 2);
        host.CutPower(CrashKind.KillProcess);

        Start(cluster, 2);

        Assert.True(host.HasPublished);
    }

    [Fact]
    public void A_member_rejoins_a_quorum_that_starts_long_after_it()
    {
        var cluster = Boot(Current, Current, Wiped, Current);
        cluster.StartRejoining(cluster.Hosts[2], through: cluster.Hosts[0]);
        for (var halfMinutes = 0; halfMinutes < 10; halfMinutes++)
        {
            cluster.Pass(seconds: 30);
        }

        Start(cluster, 0, 1, 3);

        cluster.Await("it to catch up", () => DisasterCluster.Has(cluster.Hosts[2].ServingMember, "new3"));
    }

    [Fact]
    public void A_standby_that_has_lost_its_directory_rejoins_without_an_election()
    {
        var cluster = Boot(Current, Current, Current, Wiped);
        Start(cluster, 0, 1, 2);
        var term = cluster.Leader.Progress.Term;

        cluster.StartRejoining(cluster.Hosts[3], through: cluster.Hosts[0]);

        cluster.Await("it to catch up", () => DisasterCluster.Has(cluster.Hosts[3].ServingMember, "new3"));
        cluster.Pass(seconds: 10);
        Assert.Equal((term, true), (cluster.Leader.Progress.Term, cluster.Hosts[3].Member?.IsLearner));
    }

    [Theory]
    [InlineData(true, -5)] // It runs all the time.
    [InlineData(false, 0)] // Its start restores the quorum.
    [InlineData(true, 2)] // After a power cut, it boots a little later than the others.
    public void A_rejoin_with_copied_flags_removes_nobody(bool hasQuorumWithout, double secondsAfterQuorum)
    {
        var cluster = Boot(Current, Current, Current, Wiped);
        var original = cluster.Hosts[2];
        var copy = cluster.Hosts[3];
        copy.Options = original.Options;
        Start(cluster, secondsAfterQuorum < 0 ? [0, 1, 2] : [0]);

        cluster.StartRejoining(copy, through: cluster.Hosts[0]);
        cluster.Pass(seconds: 20);
        if (secondsAfterQuorum >= 0)
        {
            if (hasQuorumWithout)
            {
                cluster.Hosts[1].Start();
                cluster.Await("a quorum", () => cluster.FindLeader() is not null);
                cluster.Pass(secondsAfterQuorum);
            }

            original.Start();
        }

        cluster.Pass(seconds: 30);
        cluster.Write("later");

        cluster.Await("the original to have the write", () => DisasterCluster.Has(original.ServingMember, "later"));
        Assert.Empty(cluster.Leader.Cluster.Removed);
        Assert.Null(copy.Member);
    }

    [Theory]
    [InlineData(false, 2)]
    [InlineData(true, 3)]
    public void A_leftover_force_begins_a_timeline_only_for_a_copy(bool isCopy, int timelines)
    {
        var cluster = Boot(Current, Gone, Gone, Gone);
        var host = cluster.Hosts[0];
        Force(cluster, 0, insists: false);
        cluster.AwaitBackup();
        host.CutPower(CrashKind.KillProcess);
        host.Options = isCopy ? host.Options with { AdvertisePeerUrls = ["http://copy:2380"] } : host.Options;

        Start(cluster, 0);
        cluster.Write("later");
        cluster.AwaitBackup();

        using var store = DisasterCluster.Open(cluster.Bucket!);
        Assert.Equal(timelines, store.ListBases().DistinctBy(static name => name.Chain.TimelineId).Count());
    }

    [Fact]
    public void A_member_that_restarts_with_another_default_peer_URL_is_no_copy()
    {
        var cluster = Boot(Current, Gone, Gone, Gone);
        var host = cluster.Hosts[0];
        Force(cluster, 0, insists: false);
        cluster.AwaitBackup();
        var bootstrapped = host.Member!.Cluster.Members.Values.Single().PeerUrls;
        host.CutPower(CrashKind.KillProcess);
        host.Options = host.Options with
        {
            ListenPeerUrls = ["http://0.0.0.0:2380"],
            AdvertisePeerUrls = ["http://localhost:2380"],
            DefaultPeerUrls = [.. bootstrapped, "http://localhost:2380"],
        };

        Start(cluster, 0);
        cluster.Write("later");
        cluster.AwaitBackup();

        using var store = DisasterCluster.Open(cluster.Bucket!);
        Assert.Equal(2, store.ListBases().DistinctBy(static name => name.Chain.TimelineId).Count());
    }

    [Fact]
    public void A_backup_counts_up_to_its_first_missing_segment()
    {
        var cluster = Boot(Current, Current, Current, Gone);
        Start(cluster, 0, 1, 2);
        cluster.AwaitBackup();
        var bucket = cluster.Bucket!;
        var before = bucket.List("log/", after: "").ToList();
        cluster.Write("lost");
        cluster.AwaitBackup();
        var lost = bucket.List("log/", after: "").Except(before).ToList();
        cluster.Write("after the gap");
        cluster.AwaitBackup();
        lost.ForEach(bucket.Delete);

        using var store = DisasterCluster.Open(bucket);
        var backup = SurvivingBackup.Read(store, copies: [], named: null, Path.GetTempPath());

        Assert.Equal(ReadCopy(DisasterCluster.Copy(_past.Current[0])).Contents, backup.Own?.Contents);
        Assert.NotNull(backup.Own?.EndsBeforeDamageAt);
    }

    [Fact]
    public void A_member_that_has_never_run_votes()
    {
        var cluster = new DisasterCluster(voters: 3, [new(), new(), new()], bucket: null, hour: 1);
        Start(cluster, 0, 1);
        cluster.Write("key");
        cluster.FindLeader()!.CutPower(CrashKind.KillProcess);

        Start(cluster, 2);

        Assert.True(DisasterCluster.Has(cluster.Leader, "key"));
    }

    [Fact]
    public void Empty_members_found_no_cluster_beside_a_restored_one()
    {
        var restored = ClusterPast.Of(voters: 3, members: 4, wasRestored: true).Current[0];
        var cluster = new DisasterCluster(voters: 3, [restored, new(), new()], bucket: null, ClusterPast.HourAfter);

        Start(cluster, 0, 1, 2);
        cluster.Hosts[0].CutPower(CrashKind.KillProcess);
        cluster.Pass(seconds: 10);
        Start(cluster, 0);
        cluster.Pass(seconds: 30);

        Assert.All(cluster.Hosts[1..], static host => Assert.Null(host.Member));
    }

    [Fact]
    public void New_members_stop_waiting_for_a_cluster_that_is_gone()
    {
        var cluster = Boot(Current, Wiped, Wiped);
        cluster.Hosts.ForEach(static host => host.Options = host.Options with { InitialClusterToken = "new" });
        Start(cluster, 0, 1, 2);
        Assert.Null(cluster.FindLeader());

        cluster.Hosts[0].CutPower(CrashKind.KillProcess);

        cluster.Write("key");
    }

    [Fact]
    public void New_members_do_not_wait_for_a_cluster_that_never_listed_them()
    {
        var stray = ClusterPast.Of(voters: 1, members: 1, wasRestored: false).Current[0];
        var cluster = new DisasterCluster(voters: 3, [stray, new(), new()], bucket: null, ClusterPast.HourAfter);

        Start(cluster, 0, 1, 2);

        Assert.All(cluster.Hosts, static host => Assert.True(host.HasPublished));
    }

    [Fact]
    public void An_emptied_majority_elects_the_survivor_once_all_voters_respond()
    {
        var cluster = Boot(Current, Wiped, Wiped, Gone);
        var all = cluster.Hosts[3].Options.InitialCluster;
        cluster.Hosts.ForEach(host => host.Options = host.Options with { JoinsExisting = true, InitialCluster = all });
        Start(cluster, 0, 1);
        Assert.Null(cluster.FindLeader());

        Start(cluster, 2);

        cluster.Await("the data", () => cluster.Hosts[..3].TrueForAll(static host => DisasterCluster.Has(host.ServingMember, "new3")));
    }

    [Fact]
    public void An_emptied_majority_does_not_elect_a_survivor_that_is_behind_a_standby()
    {
        var cluster = Boot(Stale, Wiped, Wiped, Current);
        var all = cluster.Hosts[3].Options.InitialCluster;
        cluster.Hosts.ForEach(host => host.Options = host.Options with { JoinsExisting = true, InitialCluster = all });

        Start(cluster, 3, 0, 1, 2);

        Assert.Null(cluster.FindLeader());
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void An_emptied_majority_elects_no_survivor_that_may_be_behind_the_backup_until_that_is_given_up(bool isStale, bool isStoreDown)
    {
        var cluster = BootBesideEmptied(isStale ? Stale : Current, isStoreDown);
        Assert.Null(cluster.FindLeader());

        cluster.Hosts[1].CutPower(CrashKind.KillProcess);
        cluster.Hosts[1].Options = cluster.Hosts[1].Options with { Archive = null };
        Start(cluster, 1);

        Assert.True(DisasterCluster.Has(cluster.Leader, "old"));
    }

    [Fact]
    public void An_emptied_majority_elects_the_survivor_once_it_can_read_the_backup()
    {
        var cluster = BootBesideEmptied(Current, isStoreDown: true);

        cluster.Bucket!.IsDown = false;

        Assert.True(DisasterCluster.Has(cluster.Leader, "new3"));
    }

    [Fact]
    public void An_emptied_majority_takes_a_backup_without_the_survivors_timeline_for_unread()
    {
        var cluster = BootBesideEmptied(Stale, isStoreDown: true);
        cluster.Bucket!.IsDown = false;
        cluster.Bucket.List("", after: "").ToList().ForEach(cluster.Bucket.Delete);

        cluster.Pass(seconds: 30);

        Assert.Null(cluster.FindLeader());
    }

    [Fact]
    public void Recover_brings_back_what_a_survivor_lacks_that_was_not_elected()
    {
        var cluster = BootBesideEmptied(Stale, isStoreDown: false);
        var disks = cluster.CopyDisks();
        SurvivingCopy[] copies = [ReadCopy(disks[0])];
        using var store = DisasterCluster.Open(cluster.Bucket!);

        var plan = RecoveryPlan.Of(copies, SurvivingBackup.Read(store, copies, named: null, Path.GetTempPath()), wanted: null, gone: []);
        cluster = new DisasterCluster(voters: 3, SimulatedRestore.Run(plan, disks, cluster.Bucket, seed: 1), bucket: null, hour: 100);
        Start(cluster, 0, 1, 2);

        Assert.True(DisasterCluster.Has(cluster.Leader, "new3"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Replacements_wait_beside_the_cluster_that_was_recovered_without_them_until_they_rejoin_or_start_anew(bool rejoins)
    {
        var copy = ReadCopy(DisasterCluster.Copy(_past.Current[0]));
        var plan = RecoveryPlan.Of([copy], SurvivingBackup.None, copy, gone: ["n1", "n2", "n3"]);
        var disks = SimulatedRestore.Run(plan, _past.Current, bucket: null, seed: 1);
        var cluster = new DisasterCluster(voters: 3, disks[..3], bucket: null, ClusterPast.HourAfter);
        Start(cluster, 0, 1, 2);
        cluster.Hosts.ForEach(static host => host.CutPower(CrashKind.LoseUnsynced));
        Start(cluster, 1, 2);
        cluster.Pass(seconds: 30);
        Start(cluster, 0);
        Assert.All(cluster.Hosts[1..], static host => Assert.Null(host.Member));

        foreach (var host in cluster.Hosts[1..])
        {
            host.CutPower(CrashKind.KillProcess);
            if (rejoins)
            {
                cluster.StartRejoining(host, through: cluster.Hosts[0]);
                continue;
            }

            host.Options = host.Options with { InitialClusterToken = "new" };
            host.Start();
        }

        cluster.Await("all to serve", () => cluster.Hosts.TrueForAll(static host => host.HasPublished));
        Assert.Equal(rejoins, DisasterCluster.Has(cluster.Hosts[1].Member, "new3"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void One_of_three_voters_forces_again_only_after_a_start_without_the_flags(bool startsWithout)
    {
        var cluster = Boot(Current, Wiped, Wiped, Gone);
        var host = cluster.Hosts[0];
        Force(cluster, 0, insists: true);
        cluster.Hosts[1..3].ForEach(peer => cluster.Rejoin(peer, asStandby: false));
        cluster.Pass(seconds: 6);
        cluster.Hosts[1..].ForEach(static peer => peer.CutPower(CrashKind.KillProcess));
        cluster.Pass(seconds: 6);
        host.CutPower(CrashKind.KillProcess);
        host.Options = host.Options with { ForceNewCluster = !startsWithout, ForceDespiteQuorum = !startsWithout };
        Start(cluster, 0);
        host.CutPower(CrashKind.KillProcess);

        Force(cluster, 0, insists: true);
        cluster.Pass(seconds: 20);

        Assert.Equal(startsWithout ? 1 : 3, host.ServingMember?.Cluster.Members.Count);
    }

    [Fact]
    public void One_of_two_voters_with_leftover_flags_waits_for_the_other_however_late_that_boots()
    {
        var cluster = Boot(Current, Wiped, Gone, Gone);
        Force(cluster, 0, insists: true);
        cluster.Rejoin(cluster.Hosts[1], asStandby: false);
        cluster.Write("last");
        cluster.Hosts.ForEach(static host => host.CutPower(CrashKind.LoseUnsynced));

        Start(cluster, 0);
        cluster.Pass(seconds: 25);
        Assert.Null(cluster.FindLeader());
        Start(cluster, 1);

        Assert.Equal(2, cluster.Leader.Cluster.Members.Count);
        Assert.True(DisasterCluster.Has(cluster.Leader, "last"));
    }

    [Fact]
    public void A_removed_member_does_not_insist_again()
    {
        var cluster = Boot(Current, Wiped, Wiped, Gone);
        Force(cluster, 0, insists: true);
        cluster.Hosts[1..3].ForEach(host => cluster.Rejoin(host, asStandby: false));
        cluster.Pass(seconds: 6);
        cluster.Hosts[1..].ForEach(static host => host.CutPower(CrashKind.KillProcess));
        cluster.Pass(seconds: 6);
        cluster.Hosts[0].CutPower(CrashKind.KillProcess);
        Start(cluster, 1, 2);
        cluster.Remove(cluster.Hosts[0]);

        Start(cluster, 0);

        cluster.Await("it to learn of its removal", () => cluster.Hosts[0].IsRemoved);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_empty_member_beside_another_cluster_joins_or_replaces_it(bool replaces)
    {
        var cluster = Boot(Current, Current, Current, Current);
        var voters = cluster.Hosts[..3];
        Start(cluster, 0, 1, 2, 3);
        Replace(0);
        Assert.Null(cluster.Hosts[0].Member);

        if (replaces)
        {
            Replace(1);
            Replace(2);
        }
        else
        {
            cluster.Hosts[0].CutPower(CrashKind.KillProcess);
            cluster.StartRejoining(cluster.Hosts[0], through: cluster.Hosts[1]);
        }

        cluster.Write("later");
        cluster.Await("all to serve", () => voters.All(static host => DisasterCluster.Has(host.ServingMember, "later")));
        Assert.All(voters, host => Assert.Equal(!replaces, DisasterCluster.Has(host.Member, "old")));

        void Replace(int number)
        {
            var host = cluster.Hosts[number];
            host.CutPower(CrashKind.KillProcess);
            host.Files.Rename($"{DisasterCluster.Directory.Path}/member", "/former");
            host.Options = host.Options with { InitialClusterToken = "new" };
            Start(cluster, number);
        }
    }

    [Theory]
    [InlineData(3, false, true)] // A standby takes over.
    [InlineData(3, true, false)] // The store is down.
    [InlineData(0, false, false)] // A voter steps back in time.
    public void A_forced_start_has_the_writes_of_the_backup_or_reports_them(int member, bool isDown, bool hasThem)
    {
        var cluster = Boot(Stale, Stale, Stale, Stale);
        cluster.Bucket!.IsDown = isDown;
        Force(cluster, member, insists: false);
        cluster.Hosts[member].CutPower(CrashKind.LoseUnsynced);
        Start(cluster, member);
        cluster.Bucket.IsDown = false;
        cluster.AwaitBackup();

        Assert.All(ClusterPast.NewKeys, key => Assert.Equal(hasThem, DisasterCluster.Has(cluster.Leader, key)));
        Assert.Equal(hasThem ? 0 : 1, cluster.Leader.ArchiveStatus!.LeftBehind.Count);
    }

    [Fact]
    public void A_standby_that_cannot_get_the_newer_writes_is_refused_unless_it_insists()
    {
        var refused = WithGap();
        var insisting = WithGap();

        Assert.Matches("netcdctl recover", Assert.Throws<SimulationFailedException>(() => Force(refused, 3, insists: false)).Message);
        Force(insisting, 3, insists: true);
        Assert.True(DisasterCluster.Has(insisting.Leader, "old"));

        DisasterCluster WithGap()
        {
            var later = Boot(Current, Current, Current, Gone);
            Start(later, 0, 1, 2);
            later.AwaitBackup();
            _past.CurrentBackup.List("log/", after: "").ToList().ForEach(later.Bucket!.Delete);
            return new DisasterCluster(voters: 3, _past.Stale, later.Bucket, ClusterPast.HourAfter + 1);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Emptied_members_bootstrap_no_cluster_beside_its_backup(bool isStoreLate)
    {
        var cluster = Boot(Wiped, Wiped, Current, Gone);
        cluster.Hosts.ForEach(static host => host.IsSupervised = true);
        cluster.Bucket!.IsDown = isStoreLate;

        Start(cluster, 0, 1);
        cluster.Pass(seconds: 30);
        Assert.All(cluster.Hosts, static host => Assert.Null(host.Member));
        cluster.Bucket.IsDown = false;
        cluster.Pass(seconds: 3);

        Assert.All(cluster.Hosts, static host => Assert.Null(host.Member));
        Assert.All(
            cluster.Hosts[..2],
            static host => Assert.Contains("but the backup has data of cluster", host.LastRefusal, StringComparison.Ordinal));

        var disks = cluster.CopyDisks();
        var restored = SimulatedRestore.Run(RecoveryPlan.Of([ReadCopy(disks[2])], wanted: null), disks, cluster.Bucket, seed: 1);
        cluster.Hosts[..3].ForEach(host => host.TurnOff(restored[host.Number]));
        Start(cluster, 0, 1, 2);
        Assert.True(DisasterCluster.Has(cluster.Leader, "new3"));
    }

    [Fact]
    public void Emptied_members_find_the_backup_of_a_cluster_whose_ID_their_flags_do_not_derive()
    {
        var copy = SurvivingCopy.Read(DisasterCluster.Copy(_past.Stale[0]), DisasterCluster.Directory)!;
        var disks = SimulatedRestore.Run(RecoveryPlan.Of([copy], copy), _past.Stale, bucket: null, seed: 1);
        var restored = new DisasterCluster(voters: 3, disks, new(), ClusterPast.HourAfter);
        Start(restored, 0, 1, 2);
        restored.Write("restored");
        restored.AwaitBackup();
        restored.Pass(seconds: 2);
        var emptied = new DisasterCluster(voters: 3, Boot(Wiped, Wiped, Wiped).CopyDisks(), restored.Bucket, ClusterPast.HourAfter + 1);
        emptied.Hosts.ForEach(static host => host.IsSupervised = true);

        Start(emptied, 0, 1);

        Assert.Null(emptied.FindLeader());
        Assert.Contains($"has data of cluster {restored.Leader.ClusterId}.", emptied.Hosts[1].LastRefusal, StringComparison.Ordinal);

        emptied.Hosts.ForEach(static host => host.Options = host.Options with { InitialClusterToken = "new" });
        Start(emptied, 0, 1, 2);
        emptied.Write("afresh");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void An_initial_member_that_starts_late_joins_the_peers_that_have_begun_the_backup(bool isStoreDown)
    {
        var cluster = BootWithNewToken();
        Start(cluster, 0, 1);
        cluster.Write("first");
        cluster.AwaitBackup();
        cluster.Bucket!.IsDown = isStoreDown;

        Start(cluster, 2);

        cluster.Await("it to catch up", () => DisasterCluster.Has(cluster.Hosts[2].Member, "first"));
    }

    [Fact]
    public void An_empty_cluster_reports_the_old_timeline_until_that_is_dismissed()
    {
        var cluster = BootWithNewToken();
        using var store = DisasterCluster.Open(cluster.Bucket!);
        var old = store.ListBases()[0].Chain.TimelineId;
        Start(cluster, 0, 1, 2);
        cluster.Write("other");
        cluster.AwaitBackup();
        var first = cluster.FindLeader()!;
        first.CutPower(CrashKind.KillProcess);
        cluster.Pass(seconds: 20);

        Assert.Equal([old], cluster.Leader.ArchiveStatus!.LeftBehind);
        Assert.Equal(RecoveryVerdict.Choose, Plan().Verdict);
        Assert.True(Plan().HasSides);
        Assert.Equal(old, Plan().Proposed.Name);
        new LeftTimelines(store).Dismiss(old);
        cluster.Await("the report to end", () => cluster.Leader.ArchiveStatus!.LeftBehind is []);
        Assert.Equal(RecoveryVerdict.Start, Plan().Verdict);

        RecoveryPlan Plan()
        {
            var copies = Array.ConvertAll(cluster.CopyDisks(), ReadCopy);
            return RecoveryPlan.Of(copies, SurvivingBackup.Read(store, copies, named: null, Path.GetTempPath()), wanted: null, gone: []);
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leftover_force_removes_nobody(bool insists)
    {
        var cluster = Boot(Current, Wiped, Gone, Gone);
        Force(cluster, 0, insists);
        cluster.Rejoin(cluster.Hosts[1], asStandby: false);
        cluster.Hosts.ForEach(static host => host.CutPower(CrashKind.KillProcess));

        Start(cluster, 0, 1);

        Assert.Equal(2, cluster.Leader.Cluster.Members.Count);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_leftover_force_neither_splits_a_restored_cluster_nor_prevents_a_repair(bool insists)
    {
        var copy = SurvivingCopy.Read(DisasterCluster.Copy(_past.Stale[0]), DisasterCluster.Directory)!;
        var disks = SimulatedRestore.Run(RecoveryPlan.Of([copy], copy), _past.Stale, bucket: null, seed: 1);
        var cluster = new DisasterCluster(voters: 3, disks, bucket: null, ClusterPast.HourAfter);
        Force(cluster, 0, insists);
        Start(cluster, 1, 2);
        Array.ForEach(ClusterPast.NewKeys, cluster.Write);
        cluster.Pass(seconds: 2);
        disks = cluster.CopyDisks();
        disks[0] = (_past with { Current = disks }).DiskOf(0, Damaged);

        cluster = new DisasterCluster(voters: 3, disks, bucket: null, ClusterPast.HourAfter + 1);
        Force(cluster, 0, insists);
        Start(cluster, 1, 2);

        Assert.True(DisasterCluster.Has(cluster.Hosts[0].ServingMember, "new0"));
        Assert.Equal(4, cluster.Leader.Cluster.Members.Count);
    }

    internal static SurvivingCopy ReadCopy(MemoryFileSystem disk) =>
        SurvivingCopy.Read(disk, DisasterCluster.Directory)!.CountAsync(disk, Path.GetTempPath()).GetAwaiter().GetResult();

    internal static void Start(DisasterCluster cluster, params int[] members)
    {
        foreach (var member in members)
        {
            cluster.Hosts[member].Start();
            cluster.Pass(seconds: 6);
        }
    }

    private static void Force(DisasterCluster cluster, int member, bool insists)
    {
        cluster.Hosts[member].Options = cluster.Hosts[member].Options with { ForceNewCluster = true, ForceDespiteQuorum = insists };
        Start(cluster, member);
    }

    private DisasterCluster BootWithNewToken()
    {
        var cluster = Boot(Wiped, Wiped, Wiped);
        cluster.Hosts.ForEach(static host => host.Options = host.Options with { InitialClusterToken = "new" });
        return cluster;
    }

    private DisasterCluster BootBesideEmptied(MemberFate survivor, bool isStoreDown)
    {
        var cluster = Boot(survivor, Wiped, Wiped, Gone);
        var all = cluster.Hosts[3].Options.InitialCluster;
        cluster.Hosts.ForEach(host => host.Options = host.Options with { JoinsExisting = true, InitialCluster = all });
        cluster.Bucket!.IsDown = isStoreDown;
        Start(cluster, 0, 1, 2);
        cluster.Pass(seconds: 20);
        return cluster;
    }

    private DisasterCluster Boot(params MemberFate[] fates) =>
        new(voters: 3, fates.Select((fate, member) => _past.DiskOf(member, fate)), _past.CurrentBackup, ClusterPast.HourAfter);
}
