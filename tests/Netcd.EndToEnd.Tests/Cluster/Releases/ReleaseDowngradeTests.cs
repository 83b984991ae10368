using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Releases;

/// <summary>Takes a cluster down by one minor version, and up again. Without a release that can, netcdctl stands in for etcdctl.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "Release")]
public sealed class ReleaseDowngradeTests
{
    // With --enable-v2, etcd 3.5 writes a v2 entry for each /health, at which 3.6 panics.
    private static readonly ServerProgram Older = TestReleases.Previous.Server with { Arguments = [] };
    private static readonly int Low = TestReleases.Previous.Version.Minor;
    private static readonly int High = Low + 1;
    private static readonly EtcdRelease? Newer = TestReleases.Etcd.Version.Minor == High ? TestReleases.Etcd : null;

    /// <summary>The number of etcds, the number of netcds, and whether a netcd leads.</summary>
    public static TheoryData<int, int, bool> Clusters => Newer is null
        ? new() { { 0, 1, true }, { 0, 3, true } }
        : new() { { 0, 1, true }, { 0, 3, true }, { 2, 1, true }, { 2, 1, false } };

    [Theory]
    [MemberData(nameof(Clusters), DisableDiscoveryEnumeration = true)]
    public async Task A_cluster_is_downgraded_and_upgraded_again(int etcds, int netcds, bool isLedByNetcd)
    {
        var raising = TestServers.Netcd with { Arguments = ["--dialect", $"3.{High}"] };
        var newer = Newer?.Server ?? raising;
        await using var cluster = await BusyCluster.StartAsync(
            [.. Enumerable.Repeat(newer, etcds), .. Enumerable.Repeat(etcds == 0 ? raising : TestServers.Netcd, netcds)],
            High,
            snapshotCount: null);
        var netcd = cluster.Members[^1];
        foreach (var member in cluster.Members.Where(member => member.Program == raising))
        {
            await cluster.ReplaceInPlaceAsync(member, TestServers.Netcd, isKilled: false); // Or it would raise the cluster again.
        }

        await LeadAsync();
        foreach (var step in (string[])["validate", "enable"])
        {
            var output = await cluster.RunAsync(Newer?.Tool("etcdctl") ?? TestServers.Netcdctl, [netcd], "downgrade", step, $"3.{Low}");
            Assert.Contains($"Downgrade {step} success, cluster version 3.{High}", output, StringComparison.Ordinal);
        }

        await cluster.WaitForVersionAsync(Low);
        if (etcds > 0)
        {
            Assert.Equal("true", await cluster.AskAsPeerAsync(netcd, "/downgrade/enabled"));
        }

        await ReplaceEtcdsAsync(Older);
        await Poll.UntilAsync("the downgrade has ended", HasEndedAsync, cluster.Processes.LogTails);
        await cluster.ReplaceInPlaceAsync(netcd, Older, isKilled: true);
        await cluster.ReplaceInPlaceAsync(netcd, TestServers.Netcd, isKilled: false);
        await cluster.WaitForVersionAsync(Low);

        await ReplaceEtcdsAsync(newer);
        foreach (var member in cluster.Members.Where(_ => etcds == 0))
        {
            await cluster.ReplaceInPlaceAsync(member, raising, isKilled: false);
        }

        await cluster.WaitForVersionAsync(High);
        await cluster.ReplaceInPlaceAsync(netcd, newer, isKilled: false);
        await cluster.FinishAsync();

        Task LeadAsync() => cluster.MoveLeaderAsync(isLedByNetcd ? netcd : cluster.Members[0]);

        async Task ReplaceEtcdsAsync(ServerProgram program)
        {
            foreach (var member in cluster.Members.Take(etcds))
            {
                await cluster.ReplaceInPlaceAsync(member, program, isKilled: false);
                await LeadAsync();
            }
        }

        async Task<string?> HasEndedAsync()
        {
            var states = await Task.WhenAll(cluster.Members.Select(member => cluster.AskAsPeerAsync(member, "/downgrade/enabled")));
            return states.All(static state => state == "false") ? "yes" : null;
        }
    }
}
