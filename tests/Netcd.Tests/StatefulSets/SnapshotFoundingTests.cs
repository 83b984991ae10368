using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Server.Options;
using Netcd.Server.Startup;
using Netcd.Server.Startup.Pods;
using Netcd.TestKit.Fixtures;

namespace Netcd.Tests.StatefulSets;

public sealed class SnapshotFoundingTests : IDisposable
{
    private const string PeerUrl = "http://s-0.d:2380";

    private readonly EtcdFixture _fixture = EtcdFixture.Unpack("etcd-3.5.30-v3-snapshot");

    private string Snapshot => Path.Combine(_fixture.Root, "snapshot.db");

    private MemberOptions Options => new() { Name = "s-0", DataDirectory = Snapshot + ".data", AdvertisePeerUrls = [PeerUrl] };

    [Fact]
    public void A_snapshot_of_etcd_becomes_the_sole_member_of_this_pod()
    {
        Assert.Null(PodRestore.FromSnapshot(Options, Snapshot, NullLogger.Instance));

        var paths = new DataDirectoryOptions { Path = Options.DataDirectory };
        var stored = StoredMembership.Read(new PhysicalFileSystem(), paths);
        using var v3 = new DirectoryReader(new PhysicalFileSystem(), paths).ReadWithV3Data().Revisions;
        Assert.Equal(PeerUrl, Assert.Single(Assert.Single(stored.View.Members).Value.PeerUrls));
        var revisions = 0;
        v3?.Buckets.Single(static bucket => bucket.Name == "key").Read((_, _) => revisions++);
        Assert.NotEqual(0, revisions);
    }

    [Theory]
    [InlineData(null, "does not exist")]
    [InlineData(4096, "is not a complete file")]
    public void Without_a_whole_snapshot_no_cluster_is_founded(int? lengthBytes, string reason)
    {
        var file = Snapshot + ".part";
        if (lengthBytes is { } length)
        {
            File.WriteAllBytes(file, File.ReadAllBytes(Snapshot)[..length]);
        }

        Assert.Contains($"{file} {reason}", PodRestore.FromSnapshot(Options, file, NullLogger.Instance)?.Reason, StringComparison.Ordinal);
        Assert.False(Directory.Exists(Options.DataDirectory));
    }

    public void Dispose() => _fixture.Dispose();
}
