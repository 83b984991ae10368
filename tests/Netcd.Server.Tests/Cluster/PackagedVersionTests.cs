using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Options;
using Netcd.TestKit.HandOver;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Network;

namespace Netcd.Server.Tests.Cluster;

/// <summary>The cluster version under members that run drop-in packages for an etcd release.</summary>
public sealed class PackagedVersionTests : IAsyncLifetime
{
    /// <summary>More than two polls of the leader.</summary>
    private const int TicksUntilPolled = 105;

    private static readonly string[] Three = ["a", "b", "c"];

    private readonly RecordingLog _log = new();
    private readonly HashSet<string> _etcds = []; // The peer URLs of the members that respond as etcds.
    private RunningCluster _cluster = null!; // Each test bootstraps it.

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _log.Dispose();
    }

    [Theory]
    [InlineData(5, 6)]
    [InlineData(6, 7)]
    public async Task The_cluster_rises_once_all_members_have_the_newer_package(int before, int after)
    {
        await BootstrapAsync(before, Three);

        await SwapAsync(after, "a", "b");
        await AssertStaysAtAsync(before);
        await SwapAsync(after, "c");

        await _cluster.TickUntilAsync(
            () => _cluster.Members.All(member => member.StorageVersion?.Minor == after && !member.IsSavingSnapshot), "the storage version");
        await _cluster.SettleAsync();
        await _cluster.StopAsync("a");
        new HandOverChecker(after) { IgnoresHistory = true }.Verify(_cluster.DiskOf("a"), "/data");
    }

    [Fact]
    public async Task A_cluster_of_3_4_rises_through_each_package_in_turn()
    {
        await BootstrapAsync(minor: null, Three);

        foreach (var minor in (int[])[5, 6, 7])
        {
            await SwapAsync(minor, Three);
            await WaitForAsync(minor);
        }

        Assert.False(_log.Has("this package stands for"));
    }

    [Fact]
    public async Task A_package_does_not_follow_newer_etcds()
    {
        await BootstrapAsync(5, Three);
        _etcds.UnionWith([RunningCluster.UrlOf("b"), RunningCluster.UrlOf("c")]);

        await SwapAsync(6, "b", "c");
        await SwapAsync(5, "a");

        await AssertStaysAtAsync(5);
        Assert.Same(ReportedVersion.Etcd35, _cluster["a"].Version);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(5, true)]
    public async Task A_cluster_that_this_etcd_would_not_raise_stays_until_the_flag_raises_it(int? before, bool hasV2Data)
    {
        await BootstrapAsync(before, Three);
        await (hasV2Data ? _cluster.PutAsync(_cluster["a"], "/k", "v") : Task.CompletedTask);

        await SwapAsync(6, Three);
        await AssertStaysAtAsync(before ?? 4);
        Assert.True(_log.Has("To raise it anyway, start all members with --dialect 3.6"));
        foreach (var name in Three)
        {
            await RestartAsync(name, static options => options with { StandsFor = null, RequestedVersion = new Version(3, 6) });
        }

        await WaitForAsync(6);
        Assert.Equal(hasV2Data ? "v" : null, RunningCluster.Read(_cluster["c"], "/k"));
    }

    [Fact]
    public async Task An_older_package_serves_in_a_newer_cluster_and_says_so()
    {
        await BootstrapAsync(7, Three);

        await SwapAsync(5, Three);

        await AssertStaysAtAsync(7);
        Assert.True(_log.Has("this package stands for etcd 3.5.33, which could not run in this newer cluster. The member reports 3.7.1"));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(1, true)]
    [InlineData(3, false)]
    [InlineData(3, true)]
    public async Task A_downgrade_lasts_until_the_packages_are_replaced_or_it_is_canceled(int members, bool isCanceled)
    {
        await BootstrapAsync(7, Three[..members]);
        await SetDowngradeAsync(DowngradeJob.To(new Version(3, 6)));
        await _cluster.TickUntilAsync(() => _cluster.Members.All(static member => member.StorageVersion?.Minor == 6), "storage 3.6");

        await SwapAsync(7, Three[..members]);
        await AssertStaysAtAsync(6);
        Assert.All(_cluster.Members, static member => Assert.True(member.Cluster.IsDowngrading));
        await (isCanceled ? SetDowngradeAsync(DowngradeJob.Ended) : SwapAsync(6, Three[..members]));

        await _cluster.TickUntilAsync(() => _cluster.Members.All(static member => !member.Cluster.IsDowngrading), "the job's end");
        await AssertStaysAtAsync(isCanceled ? 7 : 6);
    }

    private static ReportedVersion? ReleaseOf(int? minor) => minor is null ? null : ReportedVersion.ForCluster(new Version(3, minor.Value));

    private async Task BootstrapAsync(int? minor, string[] names)
    {
        _cluster = await RunningCluster.BootstrapAsync(
            options => _cluster is not null ? options : options with { StandsFor = ReleaseOf(minor) }, names);
        (_cluster.Loggers, _cluster.Network.IsEtcd) = (_log, _etcds.Contains);
        _cluster.Network.Status = MemoryNetwork.NetcdStatus;
        await WaitForAsync(minor ?? 4);
    }

    private async Task SwapAsync(int minor, params string[] names)
    {
        foreach (var name in names)
        {
            await RestartAsync(name, options => options with { StandsFor = ReleaseOf(minor) });
        }
    }

    private async Task RestartAsync(string name, Func<MemberOptions, MemberOptions> adapt)
    {
        await _cluster.StopAsync(name);
        var member = await _cluster.StartAsync(name, adapt);
        await _cluster.TickUntilAsync(() => member.Published.IsCompletedSuccessfully, $"{name} to publish itself");
    }

    private async Task SetDowngradeAsync(DowngradeJob job) => await _cluster.TickUntilDoneAsync(
        _cluster["a"].Proposals.ProposeAsync(new ClusterCommand.SetDowngrade(job), asV2Put: false, CancellationToken.None).AsTask());

    private Task WaitForAsync(int minor) =>
        _cluster.TickUntilAsync(() => _cluster.Members.All(member => member.Cluster.Version == $"3.{minor}.0"), $"version 3.{minor}");

    private async Task AssertStaysAtAsync(int minor)
    {
        await _cluster.TickAsync(TicksUntilPolled);
        Assert.All(_cluster.Members, member => Assert.Equal($"3.{minor}.0", member.Cluster.Version));
    }
}
