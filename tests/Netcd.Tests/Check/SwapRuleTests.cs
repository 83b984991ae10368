using Netcd.Check;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Compatibility.Checking;
using Netcd.Server.Memory;

namespace Netcd.Tests.Check;

public sealed class SwapRuleTests
{
    private const long MiB = 1024 * 1024;

    /// <summary>The first member is this one; "-" does not respond.</summary>
    [Theory]
    [InlineData("3.5 3.5 3.5", "3.5", 0, "member 2 reports version 3.5.0")]
    [InlineData("3.4 3.5 3.4", "3.4", 0, "member 1 reports version 3.5.0")]
    [InlineData("3.5 3.5", "3.5", 0, "clients wait during the swap")]
    [InlineData("3.5 3.5 -", "3.5", 1, "only 2 of 3 voters respond")]
    [InlineData("3.5 3.5 3.5 3.5 -", "3.5", 3, "its version is unknown")]
    [InlineData("- 3.5 3.5", "3.5", 0, "it seems stopped")]
    [InlineData("3.5 3.6 3.5", "3.5", 0, "start etcd 3.5 on the same directory")]
    [InlineData("3.6 3.7 3.7", "3.6", 0, "netcd follows them and the cluster rises to 3.7")]
    [InlineData("3.7 3.7 3.7", "3.7", 0, "start etcd 3.7 on the same directory")]
    [InlineData("3.7 3.8 3.7", "3.7", 1, "runs 3.8.0, which netcd does not support")]
    [InlineData("3.6", "3.6", 0, "The first v2 write closes that way")]
    [InlineData("- - -", "3.6", 3, "Go on only if it is stopped or runs 3.7 at most")]
    [InlineData("-", "3.8", 1, "the data is newer than etcd 3.7")]
    [InlineData("2.3 2.3 2.3", "2.3", 0, "start etcd 2.3 on the same directory")]
    public void The_versions_and_the_quorum_decide(string servers, string cluster, int exitCode, string text)
    {
        var check = new VersionCheck([.. servers.Split(' ').Select(Member)], Version.Parse($"{cluster}.0"));
        var report = new CheckReport();

        report.Add("", [.. check.Members(), .. check.WayBack(dialect: null)]);

        Assert.Contains(text, report.ToString(), StringComparison.Ordinal);
        Assert.Equal(exitCode, report.ExitCode);
        Assert.DoesNotContain("downgrade", report.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("3.6", null, false, false, "Ok", "start etcd 3.6")]
    [InlineData("3.6", null, true, false, "Warning", "v2 writes are refused until every member is a netcd")]
    [InlineData("3.7", null, false, true, "Warning", "closed the way back: etcd 3.6 does not start on this directory")]
    [InlineData("3.5", null, true, true, "Ok", "start etcd 3.5")]
    [InlineData("3.5", "3.6", true, true, "Warning", "the v2 data closes that way at once. To open it again, delete")]
    [InlineData("3.6", "3.7", false, false, "Warning", "--dialect 3.7 raises the cluster to 3.7, and etcd 3.6 then no longer starts")]
    [InlineData("3.7", "3.6", false, false, "Ok", "start etcd 3.7")]
    public void From_version_36_on_the_way_back_depends_on_v2(
        string cluster, string? dialect, bool servesV2, bool usesV2, string level, string text)
    {
        var check = new VersionCheck([Member(cluster, 0)], Version.Parse($"{cluster}.0")) { ServesV2 = servesV2, UsesV2 = usesV2 };

        var last = check.WayBack(dialect).Last();

        Assert.Equal(level, last.Level.ToString());
        Assert.Contains(text, last.Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_downgrade_in_progress_is_no_upgrade_to_follow()
    {
        var target = new Version(3, 5, 0);
        var check = new VersionCheck([.. "3.6 3.6 3.6".Split(' ').Select(Member)], target) { DowngradeTarget = target };

        Assert.All(check.Members().Concat(check.WayBack(dialect: null)), found => Assert.Equal(CheckLevel.Ok, found.Level));
        Assert.StartsWith("a downgrade to 3.5 is in progress", check.Members().Last().Text, StringComparison.Ordinal);
        Assert.Contains("undoes the downgrade", check.WayBack("3.6").First().Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("3.4", "3.5")]
    [InlineData("2.3", "3.4")]
    public void Raising_the_version_closes_the_way_back(string cluster, string dialect) => Assert.Equal(
        CheckLevel.Warning, Assert.Single(new VersionCheck([Member(cluster, 0)], Version.Parse($"{cluster}.0")).WayBack(dialect)).Level);

    [Theory]
    [InlineData("3.5", false, "the cluster stays at 3.5")]
    [InlineData("3.6", false, "this package stands for etcd 3.6: the cluster rises")]
    [InlineData("3.6", true, "the cluster stays at 3.5")]
    [InlineData("3.7", false, "the cluster stays at 3.5")]
    public void A_package_that_stands_for_etcd_raises_the_cluster_where_that_etcd_would(string release, bool usesV2, string text)
    {
        var check = new VersionCheck([.. "3.5 3.6 3.6".Split(' ').Select(Member)], new Version(3, 5, 0))
        {
            StandsFor = ReportedVersion.ForCluster(Version.Parse(release)),
            UsesV2 = usesV2,
        };

        Assert.StartsWith(text, check.WayBack(dialect: null).First().Text, StringComparison.Ordinal);
        Assert.All(check.Members(), found => Assert.Equal(CheckLevel.Ok, found.Level)); // It follows no newer etcds.
    }

    [Theory]
    [InlineData("3.5 3.5", "the cluster has no quorum without n1: clients wait during the swap")]
    [InlineData("3.5 3.5 -", "only 2 of 3 voters respond: stopping n1 loses the quorum (start the others)")]
    public void The_report_of_a_trial_names_the_member_and_sends_no_client_to_the_learner(string servers, string text)
    {
        var check = new VersionCheck([.. servers.Split(' ').Select(Member)], new Version(3, 5, 0))
        {
            SelfName = "n1",
            CanNetcdServeClients = false,
        };

        Assert.Equal(text, check.Members().Last().Text);
        Assert.EndsWith("(read that range separately)", check.ListRisks(hasAuth: false, txnOpsMax: 0)[0].Text, StringComparison.Ordinal);
    }

    [Fact]
    public void A_removed_member_cannot_be_swapped() =>
        Assert.Contains(new VersionCheck([Member("3.5", 1)], new Version(3, 5, 0)).Members(), found => found.Level == CheckLevel.Stop);

    [Theory]
    [InlineData(8000, 1000, "Ok", "need about 33 MiB")]
    [InlineData(8000, 2_000_000, "Ok", "need about 819 MiB")]
    [InlineData(100, 4_000_000, "Warning", "values stay on disk: that needs about 1606 MiB")]
    [InlineData(100, 6_000_000, "Stop", "do not fit in memory")]
    public void The_revisions_are_compared_with_the_heap_limit(long dataMiB, long revisions, string level, string text)
    {
        var found = ResourceCheck.Memory(DirectoryOf(dataMiB, revisions), new MemoryBudget(1024 * MiB));

        Assert.Equal(level, found.Level.ToString());
        Assert.Contains(text, found.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(127, "Stop")]
    [InlineData(128, "Warning")]
    [InlineData(1128, "Ok")]
    public void A_take_over_needs_no_room_for_a_second_copy(long freeMiB, string level) =>
        Assert.Equal(level, ResourceCheck.Disk(DirectoryOf(1000, 1), freeMiB * MiB).Level.ToString());

    [Theory]
    [InlineData("3.5 3.5", false, false, "a writing transaction with a range at|a write while NOSPACE")]
    [InlineData("3.7 3.7", false, true, "a grant that lowers|a user's writing transaction")]
    [InlineData(
        "3.6 3.6", false, true, "a writing|a grant|a user's writing transaction with a range that the user may not read|a user's writing")]
    [InlineData("3.6 3.6 3.7", false, false, "a request that only some|a writing transaction")]
    [InlineData("3.5 3.5", true, true, "")]
    [InlineData("3.5", false, true, "")]
    public void The_risks_are_those_of_the_etcds_that_remain(string servers, bool areNetcds, bool hasAuth, string requests) => Assert.Equal(
        requests.Split('|', StringSplitOptions.RemoveEmptyEntries),
        new VersionCheck([.. servers.Split(' ').Select(Member).Select(member => member with { IsNetcd = areNetcds })], stored: null)
            .ListRisks(hasAuth, txnOpsMax: 128).Select(static finding => finding.Text),
        static (request, text) => text.StartsWith($"members can diverge if an etcd gets {request}", StringComparison.Ordinal));

    private static DirectoryProbe DirectoryOf(long dataMiB, long revisions) => new(
        new WalMetadata(default, default), new BackendProbe { Bytes = dataMiB * MiB, Revisions = revisions },
        SnapshotBytes: 0, LogBytes: 0)
    {
        Members = [],
    };

    private static ProbedMember Member(string version, int number) =>
        new($"{number}", []) { IsSelf = number == 0, ServerVersion = version == "-" ? null : Version.Parse($"{version}.0") };
}
