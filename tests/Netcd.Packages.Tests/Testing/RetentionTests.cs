using Netcd.Client.V3;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;
using Netcd.Testing;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Testing;

/// <summary>Retention and quota of embedded members, through the test cluster.</summary>
public sealed class RetentionTests
{
    private static readonly byte[] Value = new byte[100_000];

    [Fact]
    public async Task All_revisions_stay_until_the_quota_is_near_and_then_the_oldest_go()
    {
        await using var cluster = await NetcdTestCluster.StartAsync(new NetcdTestClusterOptions { QuotaBytes = 2_000_000 });

        await PutAsync(cluster, times: 16);
        Assert.Single((await cluster.V3Client.ListAsync(V3KeyRange.Of("state"), new() { Revision = 2 })).Entries);
        await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => PutAsync(cluster, times: 15)));

        Assert.InRange(await CompactedRevisionAsync(cluster), 2, 76);
        Assert.Empty((await cluster.V3Client.Maintenance.AlarmAsync(new AlarmRequest())).Alarms);
    }

    [Theory]
    [InlineData(60, 0)]
    [InlineData(0, 1000)]
    public async Task A_retention_keeps_its_revisions_although_they_fill_the_quota(int minutes, long revisions)
    {
        await using var cluster = await NetcdTestCluster.StartAsync(new NetcdTestClusterOptions
        {
            QuotaBytes = 2_000_000,
            RetentionPeriod = TimeSpan.FromMinutes(minutes),
            RetentionRevisions = revisions,
        });

        var failure = await Assert.ThrowsAsync<NetcdV3Exception>(() => PutAsync(cluster, times: 60));

        Assert.Equal("etcdserver: mvcc: database space exceeded", failure.Message);
        Assert.Single((await cluster.V3Client.ListAsync(V3KeyRange.Of("state"), new() { Revision = 2 })).Entries);
    }

    [Fact]
    public async Task Current_keys_that_fill_the_quota_raise_the_alarm()
    {
        await using var cluster = await NetcdTestCluster.StartAsync(new NetcdTestClusterOptions { QuotaBytes = 500_000 });
        for (var i = 0; i < 4; i++)
        {
            await cluster.V3Client.PutAsync($"k{i}", Value);
        }

        var failure = await Assert.ThrowsAsync<NetcdV3Exception>(() => cluster.V3Client.PutAsync("k4", Value));

        Assert.Equal("etcdserver: mvcc: database space exceeded", failure.Message);
        Assert.Equal(AlarmType.Nospace, Assert.Single((await cluster.V3Client.Maintenance.AlarmAsync(new AlarmRequest())).Alarms).Alarm);
    }

    [Theory]
    [InlineData(60, 0, 5)]
    [InlineData(0, 2, 3)]
    public async Task A_retention_compacts_by_the_clock_of_the_cluster(int minutes, long revisions, long compacted)
    {
        await using var cluster = await NetcdTestCluster.StartAsync(
            new NetcdTestClusterOptions { RetentionPeriod = TimeSpan.FromMinutes(minutes), RetentionRevisions = revisions });
        await PutAsync(cluster, times: 4);

        // The member notes its revision in the first turn of its loop after the clock has moved. Two grants take at least two turns.
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));
        var leases = cluster.CreateV3Client().Leases;
        await leases.GrantAsync(new LeaseGrantRequest { TTL = 60 });
        await leases.GrantAsync(new LeaseGrantRequest { TTL = 60 });
        await cluster.AdvanceAsync(TimeSpan.FromMinutes(minutes));

        await Poll.UntilAsync(
            "old revisions are compacted", async () => await CompactedRevisionAsync(cluster) == compacted ? "" : null, explain: () => "");
    }

    private static Task<long> CompactedRevisionAsync(NetcdTestCluster cluster) =>
        ClusterObserver.MetricAsync(cluster, "etcd_debugging_mvcc_compact_revision");

    private static async Task PutAsync(NetcdTestCluster cluster, int times)
    {
        for (var i = 0; i < times; i++)
        {
            await cluster.V3Client.PutAsync("state", Value);
        }
    }
}
