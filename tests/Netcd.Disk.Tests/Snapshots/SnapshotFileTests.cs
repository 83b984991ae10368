using System.Buffers;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.Snapshots;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Wire;
using Netcd.TestKit.Files;

namespace Netcd.Disk.Tests.Snapshots;

public class SnapshotFileTests
{
    private const string SnapshotsPath = TestDirectory.Root + "/member/snap";
    private const string NewestPath = SnapshotsPath + "/0000000000000001-0000000000000002.snap";

    private static readonly DataDirectoryOptions Options = TestDirectory.Options(Dialect.Etcd23);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(300_000)] // More than one buffer.
    public void A_snapshot_round_trips_with_its_data_and_members(int bytes)
    {
        var disk = new MemoryFileSystem();
        using var directory = TestDirectory.Create(disk, TestDirectory.Options(Dialect.Etcd34));
        var metadata = new SnapshotMetadata
        {
            Id = new EntryId(3, 300),
            Voters = [new MemberId(1), new MemberId(ulong.MaxValue)],
            Learners = [new MemberId(7)],
        };
        var data = Data(bytes);
        directory.SaveSnapshot(metadata, BackendMembership.Empty, output => output.Write(data));

        var file = SnapshotFile.Open(disk, SnapshotsPath + "/0000000000000003-000000000000012c.snap");
        Assert.Equal(metadata.Id, file.Metadata.Id);
        Assert.Equal(metadata.Voters.ToArray(), file.Metadata.Voters.ToArray());
        Assert.Equal(metadata.Learners.ToArray(), file.Metadata.Learners.ToArray());
        Assert.Equal(data, file.ReadData(disk).SelectMany(chunk => chunk.ToArray()).ToArray());
    }

    [Theory]
    [InlineData(Dialect.Etcd23, "0a0a088c8bb2e2d3ed909c3e10cc011802")]
    [InlineData(Dialect.Etcd34, "0a0c088c8bb2e2d3ed909c3e280010cc011802")]
    public void The_metadata_matches_each_etcd_version_byte_for_byte(Dialect dialect, string expected)
    {
        var output = new ArrayBufferWriter<byte>();
        var metadata = new SnapshotMetadata { Id = new EntryId(2, 204), Voters = [new MemberId(0x3e38436d3c4c858c)] };
        SnapshotMetadataCodec.Encode(output, metadata, dialect);
        Assert.Equal(expected, Convert.ToHexStringLower(output.WrittenSpan));
    }

    [Fact]
    public void Any_corrupt_byte_is_detected_and_the_older_snapshot_is_used()
    {
        var disk = DiskWithTwoSnapshots();
        var original = disk.ReadAll(NewestPath);
        for (var offset = 0; offset < original.Length; offset++)
        {
            foreach (var damage in (byte[])[(byte)(original[offset] ^ 1), (byte)~original[offset]])
            {
                var damaged = original.ToArray();
                damaged[offset] = damage;
                disk.WriteAll(NewestPath, damaged);
                using var directory = TestDirectory.Open(disk, Options);
                var recovery = directory.Recover();
                Assert.Equal(new EntryId(1, 1), recovery.Snapshot?.Id);
                Assert.Equal([new EntryId(1, 2), new EntryId(1, 3)], recovery.Entries.Select(entry => entry.Id));
                Assert.Equal(damaged, disk.ReadAll(NewestPath + ".broken"));
                Assert.False(disk.FileExists(NewestPath));
            }
        }
    }

    [Fact]
    public void A_snapshot_truncated_at_any_offset_is_detected()
    {
        var disk = DiskWithTwoSnapshots();
        var original = disk.ReadAll(NewestPath);
        for (var length = 0; length < original.Length; length++)
        {
            disk.WriteAll(NewestPath, original.AsSpan(0, length));
            using var directory = TestDirectory.Open(disk, Options);
            Assert.Equal(new EntryId(1, 1), directory.Recover().Snapshot?.Id);
        }
    }

    [Fact]
    public void A_snapshot_without_a_marker_in_the_log_is_ignored_and_kept()
    {
        var disk = DiskWithTwoSnapshots();
        var orphan = SnapshotsPath + "/0000000000000009-0000000000000009.snap";
        using (var directory = TestDirectory.Open(disk, Options))
        {
            directory.Recover();
            directory.SaveSnapshot(
                new SnapshotMetadata { Id = new EntryId(9, 9) }, BackendMembership.Empty, output => output.Write(Data(5)));
        }

        using var again = TestDirectory.Open(disk, Options);
        Assert.Equal(new EntryId(1, 2), again.Recover().Snapshot?.Id);
        Assert.True(disk.FileExists(orphan));
    }

    [Fact]
    public void A_snapshot_beyond_the_commit_index_of_the_log_is_ignored()
    {
        var disk = new MemoryFileSystem();
        using (var directory = TestDirectory.Create(disk, Options))
        {
            directory.Wal.Save(TestDirectory.State(term: 1, commit: 1), [TestDirectory.Entry(term: 1, index: 1, bytes: 1)]);
            Snapshot(directory, new EntryId(5, 50)); // Like one received from a leader, with no commit index saved after it.
        }

        using (var again = TestDirectory.Open(disk, Options))
        {
            Assert.Null(again.Recover().Snapshot);
            again.Wal.Save(TestDirectory.State(term: 5, commit: 50), []);
        }

        using var last = TestDirectory.Open(disk, Options);
        Assert.Equal(new EntryId(5, 50), last.Recover().Snapshot?.Id);
    }

    [Fact]
    public void A_snapshot_marker_makes_its_commit_index_durable_as_etcd_3_4_requires()
    {
        var disk = new MemoryFileSystem();
        using (var directory = TestDirectory.Create(disk, Options))
        {
            directory.Wal.Save(TestDirectory.State(term: 1, commit: 0), [TestDirectory.Entry(term: 1, index: 1, bytes: 1)]);
            Snapshot(directory, new EntryId(1, 1));
        }

        using var again = TestDirectory.Open(disk.Crash(CrashKind.LoseUnsynced, seed: 0), Options);
        var recovery = again.Recover();
        Assert.Equal(new EntryId(1, 1), recovery.Snapshot?.Id);
        Assert.Equal(1ul, recovery.State.Commit);
    }

    [Fact]
    public void Temporary_files_are_deleted_at_startup_and_old_snapshots_by_a_purge()
    {
        var disk = DiskWithTwoSnapshots();
        disk.WriteAll(SnapshotsPath + "/tmp0000000000000001-0000000000000003.snap", [1]);
        using var directory = TestDirectory.Open(disk, Options with { SnapshotsMax = 1 });
        directory.Recover();
        directory.Purge();
        Assert.Equal(["0000000000000001-0000000000000002.snap"], disk.List(SnapshotsPath));
    }

    [Fact]
    public void A_failed_write_leaves_no_file_behind()
    {
        var disk = DiskWithTwoSnapshots();
        var names = disk.List(SnapshotsPath);
        using var directory = TestDirectory.Open(disk, Options);
        directory.Recover();
        disk.FailAt(operation: 2, DiskError.Full, keepFailing: false);
        Assert.Throws<DiskFailedException>(() => directory.SaveSnapshot(
            new SnapshotMetadata { Id = new EntryId(1, 3) }, BackendMembership.Empty, output => output.Write(Data(1000))));
        Assert.Equal(names, disk.List(SnapshotsPath));
    }

    private static MemoryFileSystem DiskWithTwoSnapshots()
    {
        var disk = new MemoryFileSystem();
        using var directory = TestDirectory.Create(disk, Options);
        for (ulong index = 1; index <= 3; index++)
        {
            directory.Wal.Save(TestDirectory.State(term: 1, commit: index), [TestDirectory.Entry(term: 1, index, bytes: 9)]);
            if (index < 3)
            {
                Snapshot(directory, new EntryId(1, index));
            }
        }

        return disk;
    }

    private static void Snapshot(DataDirectory directory, EntryId id)
    {
        directory.MarkSnapshot(id);
        directory.SaveSnapshot(
            new SnapshotMetadata { Id = id, Voters = [TestDirectory.Metadata.Member] }, BackendMembership.Empty,
            output => output.Write(Data(200)));
    }

    private static byte[] Data(int bytes) => TestDirectory.Entry(term: 1, index: 77, bytes).Data.ToArray();
}
