using Netcd.Server.V3.Corruption;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Which stored hash a member asks of an etcd, after compactions at the revisions 10, 20 and 30.</summary>
public sealed class StoredHashesTests
{
    [Theory]
    [InlineData("3.5.10", 0, 20L)]
    [InlineData("3.6.0", 10, 20L)]
    [InlineData("3.5.30", 20, null)] // Without new compactions, the comparisons would stay at an old revision.
    [InlineData("3.5.9", 0, null)] // Its hash is wrong after an interrupted compaction.
    [InlineData("3.4.23", 0, null)]
    [InlineData(null, 0, null)]
    public void It_is_that_of_the_newest_compaction_that_etcd_has_finished(string? etcd, long asked, long? expected) =>
        Assert.Equal(expected, StoredHashes.Choose(etcd is null ? null : Version.Parse(etcd), [10, 20, 30], compacted: 30, asked));
}
