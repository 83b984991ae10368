using System.Text;
using Netcd.Ctl.Tools.Recovery;
using Netcd.Server.Logging;
using Netcd.Simulation.Running;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Disasters;

/// <summary>Three members under units that restart them, and a second bootstrap or a restore with the same flags.</summary>
public sealed class HistoryTests
{
    private static readonly string[] SavedKeys = ["first", "old"];

    private readonly ClusterPast _past = ClusterPast.Of(voters: 3, members: 3, wasRestored: false);
    private readonly DisasterCluster _cluster;

    public HistoryTests()
    {
        _cluster = new DisasterCluster(voters: 3, _past.Current, bucket: null, ClusterPast.HourAfter);
        Hosts.ForEach(static host => host.IsSupervised = true);
    }

    private List<Host> Hosts => _cluster.Hosts;

    [Fact]
    public void A_survivor_stays_apart_from_a_second_bootstrap_and_recover_brings_its_data_back()
    {
        Wipe(1, 2);
        Start(1, 2);
        _cluster.Write("other");
        Start(0);
        Hosts[1].TurnOff(disk: null);
        Hosts[0].TurnOff(disk: null);
        Start(0);

        Assert.Null(_cluster.FindLeader());
        Assert.Equal([.. SavedKeys, .. ClusterPast.NewKeys], KeysOf(0));
        Assert.Equal(["other"], KeysOf(2));
        Assert.NotEqual(0, Hosts[0].Member!.Guards.CountOf(Guard.OtherHistory));
        Assert.Equal(Hosts[0].Id, Assert.Single(Hosts[2].Member!.History.ListRefused()).Peer);

        var disks = _cluster.CopyDisks();
        SurvivingCopy[] copies = [StartTests.ReadCopy(disks[2]), StartTests.ReadCopy(disks[0])];
        var plan = RecoveryPlan.Of(copies, wanted: null);
        Assert.Equal(RecoveryVerdict.Fork, plan.Verdict);
        var restored = SimulatedRestore.Run(RecoveryPlan.Of(copies, plan.Proposed), disks, bucket: null, seed: 1);
        Hosts.ForEach(host => host.TurnOff(restored[host.Number]));
        Start(0, 1, 2);
        Assert.True(DisasterCluster.Has(_cluster.Leader, "new3"));
    }

    [Fact]
    public void A_majority_that_was_reset_to_old_images_is_a_fork_for_recover_and_locks_out_only_the_third_member()
    {
        var images = _cluster.CopyDisks();
        Start(1, 2, 0);
        _cluster.Write("lost");
        _cluster.AddUser("takes-an-entry");
        _cluster.AddUser("but-no-revision");
        _cluster.Pass(seconds: 1);
        var term = _cluster.Leader.Progress.Term;
        Hosts[0].TurnOff(disk: null);
        Hosts[1..].ForEach(host => host.TurnOff(images[host.Number]));
        Start(1, 2);
        Enumerable.Range(0, 40).ToList().ForEach(number => _cluster.Write($"other{number}"));
        Assert.Equal(term, _cluster.Leader.Progress.Term);

        var reports = _cluster.CopyDisks().Select(static disk => Encoding.UTF8.GetBytes(StartTests.ReadCopy(disk).ToReport()));
        Assert.Equal(
            RecoveryVerdict.Fork,
            RecoveryPlan.Of([.. reports.Select(static report => SurvivingCopy.Parse(new MemoryStream(report))!)], wanted: null).Verdict);

        Start(0);
        _cluster.Await("the lockout", () => Hosts[0].Member!.Lockout.IsActive);
        _cluster.Pass(seconds: 25);
        Assert.Equal([true, false, false], Hosts.Select(static host => host.Member!.Lockout.IsActive));
        Assert.Contains("lost", KeysOf(0));
    }

    [Fact]
    public void A_damaged_survivor_takes_no_repair_from_a_second_bootstrap()
    {
        Wipe(1, 2);
        Start(1, 2);
        Enumerable.Range(0, 20).ToList().ForEach(number => _cluster.Write($"other{number}"));
        Hosts[0].TurnOff(_past.DiskOf(0, MemberFate.Damaged));
        var files = Hosts[0].Files.List("/data/member/wal");

        Start(0);
        _cluster.Pass(seconds: 30);

        Assert.Null(Hosts[0].Member);
        Assert.Equal(files, Hosts[0].Files.List("/data/member/wal"));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(false, false)]
    public void A_survivor_exits_beside_the_leader_of_a_second_bootstrap(bool hasId, bool havePeersId)
    {
        BootstrapAgain(hasId);
        Hosts.ForEach(static host => host.TurnOff(disk: null));
        Hosts[(havePeersId ? 3 : 1)..].ForEach(static host => ForgetHistory(host.Files));

        Start(1, 2, 0);
        _cluster.Pass(seconds: 3);

        Assert.Matches("founded cluster .* again", Hosts[0].LastRefusal);
        Assert.Equal(["other"], KeysOf(1));
        var copies = Array.ConvertAll(_cluster.CopyDisks(), StartTests.ReadCopy);
        Assert.Equal(RecoveryVerdict.Fork, RecoveryPlan.Of(copies, wanted: null).Verdict);
    }

    [Fact]
    public void A_survivor_without_an_ID_forms_no_quorum_with_one_member_of_a_second_bootstrap()
    {
        BootstrapAgain(hasSurvivorId: false);
        Hosts[1].TurnOff(disk: null);

        Start(0);
        _cluster.Pass(seconds: 20);

        Assert.Null(_cluster.FindLeader());
        Assert.Equal([.. SavedKeys, .. ClusterPast.NewKeys], KeysOf(0));
        Assert.Equal(["other"], KeysOf(2));
    }

    [Fact]
    public void A_member_without_an_ID_forms_a_quorum_with_a_peer_that_stopped_before_its_first_start()
    {
        Wipe(0, 1, 2);
        Start(1, 2);
        Hosts[2].TurnOff(disk: null);
        Start(0);
        _cluster.Write("key");
        Hosts.ForEach(static host => host.TurnOff(disk: null));
        ForgetHistory(Hosts[0].Files);

        Start(2, 0);

        Assert.True(DisasterCluster.Has(_cluster.Leader, "key"));
    }

    [Theory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public void All_peers_report_a_survivor_until_it_has_their_history_or_is_removed(bool hasId, bool isRemoved)
    {
        BootstrapAgain(hasId);
        Hosts[0].Start();
        _cluster.Pass(seconds: 0.9); // Too short for a campaign.
        Hosts[0].TurnOff(disk: null);
        Array.ForEach([30, 30, 30], seconds => _cluster.Pass(seconds));
        Assert.All(Hosts[1..], static host => Assert.Single(host.Member!.History.ListRefused()));
        Start(0);
        Wipe(0);

        if (isRemoved)
        {
            _cluster.Remove(Hosts[0]);
        }
        else
        {
            Start(0);
        }

        _cluster.Pass(seconds: 1);
        Assert.All(Hosts[1..], static host => Assert.Empty(host.Member!.History.ListRefused()));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_restored_member_that_stays_out_says_so_until_the_restore_is_finished_or_it_rejoins(bool rejoins)
    {
        Start(0, 1, 2);
        Restore(0);
        Start(0);
        Assert.True(Hosts[0].Member!.HeldUp.IsCompleted);
        Assert.Contains("another history", Hosts[0].Member!.NotReadyMessage, StringComparison.Ordinal);

        if (rejoins)
        {
            Wipe(0);
            _cluster.StartRejoining(Hosts[0], through: Hosts[1]);
        }
        else
        {
            Array.ForEach([1, 2], Restore);
            Start(1, 2);
        }

        _cluster.Await("it to serve", () => Hosts[0].Member is { Published.IsCompletedSuccessfully: true });
        Assert.Equal(rejoins, KeysOf(0).Contains("new3"));
        Assert.All(Hosts, static host => Assert.Empty(host.Member!.History.ListRefused()));
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void An_empty_member_gets_all_keys_from_peers_that_know_no_base_revision(bool wasRestored, bool hasValue)
    {
        Wipe(0, 1, 2);
        Hosts[..(wasRestored ? 3 : 0)].ForEach(host => Restore(host.Number));
        Start(0, 1, 2);
        Hosts.ForEach(static host => host.TurnOff(disk: null));
        Hosts.ForEach(static host => ForgetHistory(host.Files));
        Start(hasValue ? [0, 1, 2] : []);
        Hosts.ForEach(static host => host.TurnOff(disk: null));
        Wipe(0);

        Start(0, 1, 2);
        _cluster.Write("later");

        _cluster.Await("it to serve", () => Hosts[0].HasPublished && KeysOf(0).Contains("later"));
        Assert.Equal([.. wasRestored ? SavedKeys : [], "later"], KeysOf(0));
        Assert.Contains(Hosts[0].Files.List("/data/member/snap"), static name => name.EndsWith(".snap", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_restore_holds_member_by_member_even_for_the_second_time(bool isLeaderFirst)
    {
        Start(0, 1, 2);
        for (var round = 0; round < 2; round++)
        {
            _cluster.Write("mistake");
            var leader = _cluster.FindLeader();
            foreach (var host in Hosts.OrderBy(host => (host == leader) != isLeaderFirst))
            {
                Restore(host.Number);
                Start(host.Number);
            }

            _cluster.Write("later");
            _cluster.Pass(seconds: 3);
            Assert.All(Hosts, host => Assert.Equal([.. SavedKeys, "later"], KeysOf(host.Number)));
        }
    }

    [Fact]
    public void An_empty_member_beside_restored_ones_serves_only_with_their_keys()
    {
        Wipe(0);
        Restore(1);
        Restore(2);

        Start(0, 1, 2);
        _cluster.Write("later");

        _cluster.Await("it to serve", () => Hosts[0].HasPublished && KeysOf(0).Contains("later"));
        Assert.Equal([.. SavedKeys, "later"], KeysOf(0));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public void Emptied_members_of_a_restored_cluster_catch_up_although_they_start_first(int emptied)
    {
        Hosts.ForEach(host => Restore(host.Number));
        Start(0, 1, 2);
        Hosts.ForEach(host => host.TurnOff(host.Number < emptied ? new MemoryFileSystem() : null));
        Hosts[..emptied].ForEach(static host => host.Start());
        _cluster.Await("them to run", () => Hosts[..emptied].TrueForAll(static host => host.Member is not null));

        Start(2, 1);
        _cluster.Write("later");
        _cluster.Pass(seconds: 3);

        Assert.All(Hosts, host => Assert.Equal([.. SavedKeys, "later"], KeysOf(host.Number)));
        AssertOneId();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_restored_member_that_starts_late_catches_up_by_a_snapshot(bool havePeersLostTheirId)
    {
        Hosts.ForEach(static host => host.Options = host.Options with { SnapshotCount = 4, SnapshotCatchUpEntries = 1 });
        Hosts.ForEach(host => Restore(host.Number));
        Start(0, 1);
        Array.ForEach(ClusterPast.NewKeys, _cluster.Write);
        _cluster.Pass(seconds: 3);
        Hosts.ForEach(static host => host.TurnOff(disk: null));
        Hosts[..(havePeersLostTheirId ? 2 : 0)].ForEach(static host => ForgetHistory(host.Files));
        Hosts[2].Options = Hosts[2].Options with { SnapshotCount = 1000 };
        Start(0, 1, 2);

        Assert.Equal([.. SavedKeys, .. ClusterPast.NewKeys], KeysOf(2));
        Assert.Equal(2, Hosts[2].Files.List("/data/member/snap").Count(static name => name.EndsWith(".snap", StringComparison.Ordinal)));
        AssertOneId();
    }

    [Fact]
    public void A_member_that_knows_no_IDs_does_not_keep_the_others_from_choosing_one()
    {
        Hosts.ForEach(static host => ForgetHistory(host.Files));
        _cluster.Network.Arriving = (_, message) =>
            message.From == Hosts[2].Id || message.To == Hosts[2].Id ? message with { History = null } : message;

        Start(0, 1, 2);

        Assert.NotEqual(0UL, Assert.Single(Hosts[..2].Select(static host => host.Member!.History.Own).Distinct()).Value);
    }

    [Fact]
    public void An_ID_is_void_once_a_program_without_IDs_has_started()
    {
        Hosts[0].Files.DeleteFile("/data/member/.touch");

        Start(0);

        Assert.Equal(default, Hosts[0].Member!.History.Own);
    }

    [Fact]
    public void Members_that_abstain_vote_again_once_no_voter_has_data()
    {
        Wipe(1, 2);
        foreach (var member in (int[])[1, 2])
        {
            Start(member, 0);
            Hosts.ForEach(static host => host.TurnOff(disk: null));
        }

        Wipe(0);
        Start(0, 1, 2);
        _cluster.Write("anew");

        _cluster.Await("all to serve", () => Hosts.TrueForAll(static host => DisasterCluster.Has(host.ServingMember, "anew")));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Members_without_an_ID_agree_on_one_only_with_the_last_member(int membersWithout)
    {
        Hosts[..membersWithout].ForEach(static host => ForgetHistory(host.Files));
        Start(0, 1);
        _cluster.Write("served");
        Assert.Equal(0UL, _cluster.Leader.History.Own.Value);

        Start(2);

        AssertOneId();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Refused_empty_members_bootstrap_only_once_the_data_is_given_up(bool deletesMarkers)
    {
        Wipe(1, 2);
        Start(0, 1, 2);
        Hosts[0].TurnOff(disk: null);
        _cluster.Pass(seconds: 30);
        Assert.All(Hosts, static host => Assert.Null(host.Member));

        int[] emptied = deletesMarkers ? [1, 2] : [0];
        Wipe(emptied);
        Start(emptied);

        _cluster.Write("anew");
    }

    [Fact]
    public void Refused_empty_members_need_no_supervisor_once_all_are_emptied()
    {
        Wipe(1, 2);
        Start(0, 1, 2);
        Hosts.ForEach(static host => host.TurnOff(disk: null));
        Hosts.ForEach(static host => host.IsSupervised = false);
        Wipe(0);

        Start(2, 1, 0);

        _cluster.Await("all to serve", () => Hosts.TrueForAll(static host => host.Member is { Published.IsCompletedSuccessfully: true }));
    }

    /// <summary>Makes a directory like one of 0.5.0.</summary>
    internal static void ForgetHistory(MemoryFileSystem disk)
    {
        foreach (var name in disk.DirectoryExists("/data/member") ? disk.List("/data/member") : [])
        {
            if (name.StartsWith("history-", StringComparison.Ordinal))
            {
                disk.DeleteFile($"/data/member/{name}");
            }
        }
    }

    private void BootstrapAgain(bool hasSurvivorId)
    {
        Hosts[..(hasSurvivorId ? 0 : 1)].ForEach(static host => ForgetHistory(host.Files));
        Wipe(1, 2);
        Start(1, 2);
        _cluster.Write("other");
    }

    private void AssertOneId() =>
        Assert.NotEqual(0UL, Assert.Single(Hosts.Select(static host => host.Member!.History.Own).Distinct()).Value);

    private string[] KeysOf(int member) => DisasterCluster.KeysOf(Hosts[member].Member!);

    private void Start(params int[] members) => StartTests.Start(_cluster, members);

    private void Wipe(params int[] members) => Array.ForEach(members, member => Hosts[member].TurnOff(new MemoryFileSystem()));

    private void Restore(int member) => Hosts[member].TurnOff(SimulatedRestore.WithOldToken(_past.Stale[0], Hosts[member].Options));
}
