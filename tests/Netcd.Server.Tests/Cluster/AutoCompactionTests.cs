using Netcd.Server.Options;

namespace Netcd.Server.Tests.Cluster;

public sealed class AutoCompactionTests
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(10);

    [Fact]
    public async Task Only_revisions_older_than_the_period_are_compacted()
    {
        await using var cluster = await V3ReplicationTests.BootstrapAsync(new CompactionRule(Period, Revisions: 0), "a");
        var member = await cluster.LeaderAsync();
        await V3ReplicationTests.PutAsync(cluster, member, "k", "1");
        await V3ReplicationTests.PutAsync(cluster, member, "k", "2");
        var written = cluster.Clock.GetUtcNow();

        await cluster.TickUntilAsync(() => member.V3.Store.CompactedRevision == 3, "the first value to be given up");

        Assert.True(cluster.Clock.GetUtcNow() - written >= Period);
        Assert.Equal("2", V3ReplicationTests.Read(member, "k"));
    }

    [Fact]
    [Trait("Tier", "Integration")]
    public async Task All_but_the_newest_revisions_are_compacted_on_all_members()
    {
        await using var cluster = await V3ReplicationTests.BootstrapAsync(new CompactionRule(Period: default, Revisions: 2), "a", "b", "c");
        var leader = await cluster.LeaderAsync();
        for (var i = 0; i < 5; i++)
        {
            await V3ReplicationTests.PutAsync(cluster, leader, "k", $"{i}");
        }

        await cluster.TickUntilAsync(
            () => cluster.Members.All(member => member.V3.Store.CompactedRevision > 0), "old revisions to be given up");

        Assert.All(cluster.Members, member => Assert.Equal(member.V3.Store.CurrentRevision - 2, member.V3.Store.CompactedRevision));
    }
}
