using Netcd.Disk.Objects;
using Netcd.S3;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;
using Netcd.Server.Startup.Pods;
using Netcd.TestKit.Fixtures;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Network;

namespace Netcd.Tests.StatefulSets;

public sealed class PodRestoreTests
{
    private const string Fixture = "netcd-6acc161d-v3";

    [Theory]
    [InlineData("")]
    [InlineData("parts/")]
    public void A_pod_restores_from_a_bucket_whose_objects_were_deleted(string deleted)
    {
        using var fixture = EtcdFixture.Unpack(Fixture);
        using var s3 = new S3Mock();
        var source = Path.Combine(fixture.Root, $"{Fixture}-archive");
        using var bucket = Open(new BucketUrl(IsAzure: false, S3Mock.Bucket, Prefix: ""));
        foreach (var path in Directory.GetFiles(source, "*", SearchOption.AllDirectories))
        {
            bucket.TryCreate(Path.GetRelativePath(source, path).Replace('\\', '/'), File.ReadAllBytes(path));
        }

        foreach (var name in bucket.List(deleted, after: ""))
        {
            bucket.Delete(name);
        }

        var log = new RecordingLog();
        var options = new MemberOptions
        {
            Name = "s-0",
            DataDirectory = Path.Combine(fixture.Root, "new"),
            AdvertisePeerUrls = ["http://s-0.d:2380"],
            Archive = new ArchiveOptions($"s3://{S3Mock.Bucket}") { OpenBucket = Open },
        };

        Assert.Contains(
            "Set --restore-include-deleted", PodRestore.FromBackup(options, new PointInTime(), includesDeleted: false, log)?.Reason,
            StringComparison.Ordinal);
        Assert.Null(PodRestore.FromBackup(options, new PointInTime(), includesDeleted: true, log));

        Assert.True(log.Has("revision 124"), log.All);
        Assert.NotEmpty(Directory.GetFiles(Path.Combine(options.DataDirectory, "member", "wal")));

        S3ObjectStore Open(BucketUrl url) => new(url, name => s3.Variables.GetValueOrDefault(name, ""));
    }
}
