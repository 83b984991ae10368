using System.Text;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Server.Options;
using Netcd.Server.Tests.Cluster;
using Netcd.Server.Tests.Faults;
using Netcd.TestKit.Files;
using Netcd.TestKit.Fixtures;
using Netcd.Wire;

namespace Netcd.Server.Tests.Snapshots;

/// <summary>What etcd 3.5 added to the files, and later releases need.</summary>
public sealed class Etcd35FormatTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_term_and_the_voters_are_recorded_from_cluster_version_3_5_on(bool isEtcd35)
    {
        var disk = new MemoryFileSystem();
        var running = await RunningMember.StartAsync(
            disk,
            new MemberOptions
            {
                Name = "default",
                DataDirectory = "/data",
                SnapshotCount = 4,
                RequestedVersion = isEtcd35 ? new Version(3, 5) : null,
            });
        await running.Member.Proposals.ProposeRequestAsync(EntryKind.Put, V3ReplicationTests.Put("k", "v"), int.MaxValue, default);
        await running.DisposeAsync();

        var meta = new Dictionary<string, string>();
        BackendCheckpoint.Read(
            disk, "/data/member/snap/db", ["meta"],
            (_, key, value) => meta[Encoding.ASCII.GetString(key)] = Encoding.Latin1.GetString(value));
        var voters = $$"""{"voters":[{{running.Member.Id.Value}}],"auto_leave":false}""";
        Assert.Equal(isEtcd35 ? voters : null, meta.GetValueOrDefault("confState"));
        Assert.Equal(isEtcd35 ? "\0\0\0\0\0\0\0\u0002" : null, meta.GetValueOrDefault("term"));
        byte[] markerWithVoters = [0x08, 5, 0x10, 2, 0x1a];
        var wal = disk.ReadAll(DirectoryFiles.All(disk).Single(static file => file.EndsWith(".wal", StringComparison.Ordinal)));
        Assert.Equal(isEtcd35, wal.AsSpan().IndexOf(markerWithVoters) >= 0);
    }

    [Fact]
    public async Task A_backup_reads_the_db_of_an_etcd_with_its_users_after_a_take_over()
    {
        using var fixture = EtcdFixture.Unpack("etcd-3.5.30-v3");
        var path = fixture.DataDirectories.Single();
        var reader = new DirectoryReader(new PhysicalFileSystem(), new DataDirectoryOptions { Path = path });

        await using var running = await RunningMember.StartAsync(
            new PhysicalFileSystem(), new MemberOptions { Name = "default", DataDirectory = path });
        using var stored = reader.ReadWithV3Data().Revisions;

        var meta = new List<byte[]>();
        Assert.Single(stored!.Buckets, static bucket => bucket.Name == "meta").Read((key, _) => meta.Add(key.ToArray()));
        Assert.Contains(UsersMarker.Key.ToArray(), meta);
    }
}
