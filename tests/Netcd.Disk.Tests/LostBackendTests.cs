using System.Buffers;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Schema;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.TestKit.Files;
using Netcd.TestKit.Logging;

namespace Netcd.Disk.Tests;

/// <summary>Tests that a 3.4 directory whose backend is lost is still recognized from its log and snapshots.</summary>
public class LostBackendTests
{
    private const string SnapshotsPath = TestDirectory.Root + "/member/snap";
    private const string BackendPath = SnapshotsPath + "/db";
    private const ulong VersionIndex = 2;

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_lost_backend_is_recreated_at_the_snapshot_index_and_logged(bool hasSnapshot)
    {
        var disk = DirectoryWithoutBackend(hasSnapshot);
        var log = new LineLogger();
        using (var directory = TestDirectory.Open(disk, TestDirectory.Options(dialect: null), log))
        {
            directory.Recover(IsEtcd3Entry);
            Assert.Equal(Dialect.Etcd34, directory.Dialect);
            directory.CloseCleanly();
        }

        Assert.Contains(
            log.Lines, line => line.Contains(BackendPath + " of a directory in the 3.4 dialect was lost", StringComparison.Ordinal));
        var backend = new BackendFile(disk, SnapshotsPath, NullLogger.Instance);
        Assert.Equal(hasSnapshot ? VersionIndex : 0, backend.Summarize().Index);
    }

    [Theory]
    [InlineData("key", false)]
    [InlineData("lease", false)]
    [InlineData("cluster", true)]
    public void A_lost_backend_is_an_error_only_if_it_had_v3_keys_leases_or_alarms(string bucket, bool isRecreated)
    {
        var options = TestDirectory.Options(dialect: null);
        var disk = DirectoryWithoutBackend(
            hasSnapshot: true, options, new BucketSource(bucket, static take => take("some"u8, "thing"u8)));
        if (!isRecreated)
        {
            using var directory = TestDirectory.Open(disk, options);
            var refused = Assert.Throws<DataDirectoryException>(() => directory.Recover(IsEtcd3Entry));
            Assert.Contains("had v3 keys", refused.Message, StringComparison.Ordinal);
        }

        foreach (var accepted in (DataDirectoryOptions[])[options with { LeavesV3DataUntouched = !isRecreated }, options])
        {
            using var directory = TestDirectory.Open(disk, accepted);
            Assert.Equal(VersionIndex, directory.Recover(IsEtcd3Entry).Snapshot?.Id.Index);
            directory.CloseCleanly();
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_3_4_directory_without_a_backend_is_not_opened_as_2_3(bool hasSnapshot)
    {
        var disk = DirectoryWithoutBackend(hasSnapshot);
        using var directory = TestDirectory.Open(disk, TestDirectory.Options(Dialect.Etcd23));
        var refused = Assert.Throws<DataDirectoryException>(() => directory.Recover(IsEtcd3Entry));
        Assert.Contains("belongs to etcd 3", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_2_3_directory_changes_dialect_only_on_request_and_logs_it()
    {
        var disk = new MemoryFileSystem();
        TestDirectory.Bootstrap(disk, TestDirectory.Options(Dialect.Etcd23)).CloseCleanly();
        var unchanged = new LineLogger();
        Reopen(disk, dialect: null, unchanged);
        Assert.False(disk.FileExists(BackendPath));
        Assert.DoesNotContain(unchanged.Lines, line => line.Contains("changes", StringComparison.Ordinal));

        var changed = new LineLogger();
        Reopen(disk, Dialect.Etcd34, changed);
        Assert.Single(changed.Lines, line => line.Contains("changes from the 2.3 to the 3.4 dialect", StringComparison.Ordinal));
        Assert.DoesNotContain(changed.Lines, line => line.Contains("lost", StringComparison.Ordinal));

        var after = new LineLogger();
        Reopen(disk, Dialect.Etcd34, after);
        Assert.DoesNotContain(after.Lines, line => line.Contains("changes", StringComparison.Ordinal));
    }

    private static bool IsEtcd3Entry(Entry entry) => entry.Index == VersionIndex;

    private static MemoryFileSystem DirectoryWithoutBackend(bool hasSnapshot) =>
        DirectoryWithoutBackend(hasSnapshot, TestDirectory.Options(dialect: null));

    private static MemoryFileSystem DirectoryWithoutBackend(bool hasSnapshot, DataDirectoryOptions options, params BucketSource[] buckets)
    {
        var disk = new MemoryFileSystem();
        using (var directory = TestDirectory.Bootstrap(disk, options))
        {
            directory.Wal.Save(TestDirectory.State(term: 1, commit: VersionIndex),
                [TestDirectory.Entry(term: 1, index: 1, bytes: 9), TestDirectory.Entry(term: 1, VersionIndex, bytes: 9)]);
            if (hasSnapshot)
            {
                var id = new EntryId(Term: 1, VersionIndex);
                directory.MarkSnapshot(id);
                directory.SaveSnapshot(new SnapshotMetadata { Id = id, Voters = [TestDirectory.Metadata.Member] }, BackendMembership.Empty,
                    buckets.Length > 0 ? buckets : null, output => output.Write("{}"u8));
            }

            directory.CloseCleanly();
        }

        disk.DeleteFile(BackendPath);
        return disk;
    }

    private static void Reopen(MemoryFileSystem disk, Dialect? dialect, ILogger logger)
    {
        using var directory = TestDirectory.Open(disk, TestDirectory.Options(dialect), logger);
        directory.Recover();
        directory.CloseCleanly();
    }
}
