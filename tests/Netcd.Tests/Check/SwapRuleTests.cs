using Netcd.Check;
using Netcd.Disk;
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
    [InlineData("3.5 3.6 3.5", "3.5", 1, "netcd does not start beside 3.6")]
    [InlineData("3.6", "3.6", 0, "The first v2 write closes that way")]
    [InlineData("- - -", "3.6", 3, "Go on only if it is stopped\n")]
    [InlineData("-", "3.7", 1, "the data is of etcd 3.7 or later")]
    [InlineData("2.3 2.3 2.3", "2.3", 0, "start etcd 2.3 on the same directory")]
    public void The_versions_and_the_quorum_decide(string servers, string cluster, int exitCode, string text)
    {
        var check = new VersionCheck([.. servers.Split(' ').Select(Member)], Version.Parse($"{cluster}.0"));
        var report = new CheckReport();

        report.Add("", [.. check.Members(), .. check.WayBack(dialect: null)]);

        Assert.Contains(text, report.ToString(), StringComparison.Ordinal);
        Assert.Equal(exitCode, report.ExitCode);
    }

    [Theory]
    [InlineData("3.4", "3.5")]
    [InlineData("2.3", "3.4")]
    public void Raising_the_version_closes_the_way_back(string cluster, string dialect) => Assert.Equal(
        CheckLevel.Warning, Assert.Single(new VersionCheck([Member(cluster, 0)], Version.Parse($"{cluster}.0")).WayBack(dialect)).Level);

    [Fact]
    public void A_removed_member_cannot_be_swapped() =>
        Assert.Contains(new VersionCheck([Member("3.5", 1)], new Version(3, 5, 0)).Members(), found => found.Level == CheckLevel.Stop);

    [Theory]
    [InlineData(100, 1000, "Ok", "need about 332 MiB")]
    [InlineData(400, 1000, "Warning", "leave too little room in memory: that needs about 1232 MiB")]
    [InlineData(700, 1000, "Stop", "do not fit in memory")]
    [InlineData(100, 4_000_000, "Stop", "do not fit in memory")]
    public void The_data_is_compared_with_the_heap_limit(long dataMiB, long revisions, string level, string text)
    {
        var found = Assert.Single(ResourceCheck.Memory(DirectoryOf(dataMiB, revisions), new MemoryBudget(1024 * MiB), quotaBytes: -1));

        Assert.Equal(level, found.Level.ToString());
        Assert.Contains(text, found.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, "the default quota of 2 GiB would be lowered")]
    [InlineData(8192, "the quota of 8192 MiB does not fit")]
    public void A_quota_beyond_the_memory_is_a_warning(long quotaMiB, string text) => Assert.StartsWith(
        text, ResourceCheck.Memory(DirectoryOf(1, 1), new MemoryBudget(1024 * MiB), quotaMiB * MiB).Last().Text, StringComparison.Ordinal);

    [Theory]
    [InlineData(99, "Stop")]
    [InlineData(150, "Warning")]
    [InlineData(200, "Ok")]
    public void A_checkpoint_needs_free_disk_space(long freeMiB, string level) =>
        Assert.Equal(level, ResourceCheck.Disk(DirectoryOf(100, 1), freeMiB * MiB).Level.ToString());

    private static DirectorySurvey DirectoryOf(long dataMiB, long revisions) => new(
        new WalMetadata(default, default), new BackendSurvey { Bytes = dataMiB * MiB, Revisions = revisions },
        SnapshotBytes: 0, LogBytes: 0);

    private static SurveyedMember Member(string version, int number) =>
        new($"{number}", []) { IsSelf = number == 0, ServerVersion = version == "-" ? null : Version.Parse($"{version}.0") };
}
