using Netcd.Server.V3.Corruption;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Which hash a learner asks of an etcd, after compactions at the revisions 10, 20 and 30.</summary>
public sealed class StoredHashesTests
{
    [Theory]
    [InlineData("3.5.5", 300, 0, 20L)]
    [InlineData("3.6.0", 8000, 10, 20L)]
    [InlineData("3.5.30", 300, 20, null)] // Without new compactions, the comparisons would stay at an old revision.
    [InlineData("3.5.30", 299, 0, null)]
    [InlineData("3.5.4", 300, 0, null)]
    [InlineData("3.4.23", 300, 0, null)]
    [InlineData(null, 300, 0, null)]
    public void A_large_store_is_compared_at_the_newest_compaction_that_etcd_has_finished(
        string? etcd, long dataMiB, long asked, long? expected) => Assert.Equal(
        expected, StoredHashes.Choose(etcd is null ? null : Version.Parse(etcd), dataMiB << 20, [10, 20, 30], compacted: 30, asked));
}
