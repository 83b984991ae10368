namespace Netcd.Raft.Tests;

public sealed class AnnouncedVersionTests
{
    [Theory]
    [InlineData(Dialect.Etcd23, "2.1.0", false)]
    [InlineData(Dialect.Etcd23, "2.3.0", true)]
    [InlineData(Dialect.Etcd23, "3.0.0", false)]
    [InlineData(Dialect.Etcd34, "2.3.0", false)]
    [InlineData(Dialect.Etcd34, "3.0.0", true)]
    [InlineData(Dialect.Etcd34, "3.4.30", true)]
    [InlineData(Dialect.Etcd34, "3.5.0", true)]
    [InlineData(Dialect.Etcd34, "3.7.0", true)]
    [InlineData(Dialect.Etcd34, "3.8.0", false)]
    public void A_member_joins_the_clusters_whose_log_it_understands(Dialect dialect, string cluster, bool canJoin) =>
        Assert.Equal(canJoin, ReportedVersion.For(dialect).CanJoin(Version.Parse(cluster)));
}
