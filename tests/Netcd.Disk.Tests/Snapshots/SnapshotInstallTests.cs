using System.Buffers;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.TestKit.Files;

namespace Netcd.Disk.Tests.Snapshots;

/// <summary>Tests installing a leader's snapshot over a log that has diverged.</summary>
public class SnapshotInstallTests
{
    private const ulong Committed = 7;
    private const ulong Last = 20;
    private static readonly EntryId SnapshotId = new(Term: 3, Index: 10);

    public static TheoryData<Dialect> Dialects => [Dialect.Etcd23, Dialect.Etcd34];

    [Theory]
    [MemberData(nameof(Dialects))]
    public void Recovery_starts_from_the_snapshot_and_discards_the_old_log(Dialect dialect)
    {
        var disk = DiskWithDivergedLog(dialect);
        using (var directory = Open(disk, dialect))
        {
            directory.Recover();
            Install(directory);
        }

        using (var again = Open(disk.Crash(CrashKind.LoseUnsynced, seed: 1), dialect))
        {
            var recovery = again.Recover();
            Assert.Equal(SnapshotId, recovery.Snapshot?.Id);
            Assert.Equal([TestDirectory.Metadata.Member], recovery.Snapshot?.Voters);
            Assert.Equal("the store", Text(recovery));
            Assert.Empty(recovery.Entries);
            Assert.Equal(SnapshotId.Index, recovery.State.Commit);
        }
    }

    [Theory]
    [MemberData(nameof(Dialects))]
    public void The_log_continues_after_the_snapshot(Dialect dialect)
    {
        var disk = DiskWithDivergedLog(dialect);
        using (var directory = Open(disk, dialect))
        {
            directory.Recover();
            Install(directory);
            directory.Wal.Save(
                TestDirectory.State(term: 3, commit: 11), [TestDirectory.Entry(term: 3, index: 11, bytes: 9)]);
        }

        using var again = Open(disk, dialect);
        var recovery = again.Recover();
        Assert.Equal(SnapshotId, recovery.Snapshot?.Id);
        Assert.Equal(new EntryId(3, 11), Assert.Single(recovery.Entries).Id);
    }

    [Theory]
    [MemberData(nameof(Dialects))]
    public void Installation_is_atomic_under_a_failure_at_any_operation(Dialect dialect)
    {
        var finished = false;
        var outcomes = new HashSet<bool>();
        for (var operation = 1; !finished; operation++)
        {
            var disk = DiskWithDivergedLog(dialect);
            finished = TryInstall(disk, dialect, operation);
            foreach (var kind in Enum.GetValues<CrashKind>())
            {
                for (ulong seed = 1; seed <= 3; seed++)
                {
                    outcomes.Add(CheckAfterCrash(disk.Crash(kind, seed), dialect, $"operation {operation}, {kind}, seed {seed}"));
                }
            }
        }

        Assert.Equal([false, true], outcomes.Order());
    }

    [Fact]
    public void A_snapshot_that_is_not_installed_leaves_no_file()
    {
        var disk = DiskWithDivergedLog(Dialect.Etcd34);
        using var directory = Open(disk, Dialect.Etcd34);
        directory.Recover();
        var before = disk.List("/data/member/snap");

        using (var incoming = directory.ReceiveSnapshot())
        {
            incoming.Data.Write("half"u8);
        }

        Assert.Equal(before, disk.List("/data/member/snap"));
    }

    [Fact]
    public void Entries_overwritten_by_a_later_leader_below_a_snapshot_are_discarded()
    {
        var disk = DiskWithDivergedLog(Dialect.Etcd34);
        using (var directory = Open(disk, Dialect.Etcd34))
        {
            directory.Recover();
            directory.Wal.Save(
                TestDirectory.State(term: 3, commit: 10),
                [.. Enumerable.Range(8, 3).Select(index => TestDirectory.Entry(term: 3, (ulong)index, bytes: 5))]);
            directory.MarkSnapshot(SnapshotId);
            directory.SaveSnapshot(
                new SnapshotMetadata { Id = SnapshotId }, BackendMembership.Empty, output => output.Write("the store"u8));
        }

        using var again = Open(disk, Dialect.Etcd34);
        var recovery = again.Recover();
        Assert.Equal(SnapshotId, recovery.Snapshot?.Id);
        Assert.Empty(recovery.Entries);
    }

    /// <summary>Creates a log of 20 entries, of which the cluster committed only the first seven.</summary>
    private static MemoryFileSystem DiskWithDivergedLog(Dialect dialect)
    {
        var disk = new MemoryFileSystem();
        using var directory = TestDirectory.Create(disk, TestDirectory.Options(dialect));
        directory.Wal.Save(
            TestDirectory.State(term: 1, Committed),
            [.. Enumerable.Range(1, (int)Last).Select(index => TestDirectory.Entry(term: 1, (ulong)index, bytes: 40))]);
        return disk.Crash(CrashKind.LoseUnsynced, seed: 1);
    }

    private static DataDirectory Open(MemoryFileSystem disk, Dialect dialect) =>
        TestDirectory.Open(disk, TestDirectory.Options(dialect));

    private static void Install(DataDirectory directory)
    {
        using var incoming = directory.ReceiveSnapshot();
        incoming.Data.Write("the store"u8);
        incoming.Finish(new SnapshotMetadata { Id = SnapshotId, Voters = [TestDirectory.Metadata.Member] });
        directory.InstallSnapshot(incoming, backend: null, BackendMembership.Empty, TestDirectory.State(term: 3, SnapshotId.Index));
    }

    private static bool TryInstall(MemoryFileSystem disk, Dialect dialect, int failAt)
    {
        using var directory = Open(disk, dialect);
        directory.Recover();
        disk.FailAt(failAt, DiskError.InputOutput, keepFailing: true);
        try
        {
            Install(directory);
            return true;
        }
        catch (DiskFailedException)
        {
            return false;
        }
    }

    /// <summary>Checks the recovered state. Returns whether the snapshot was installed.</summary>
    private static bool CheckAfterCrash(MemoryFileSystem disk, Dialect dialect, string context)
    {
        using var directory = Open(disk, dialect);
        var recovery = directory.Recover();
        if (recovery.Snapshot is { } snapshot)
        {
            Assert.True(snapshot.Id == SnapshotId && recovery.Entries.Count == 0 && Text(recovery) == "the store", context);
            return true;
        }

        Assert.True(recovery.State.Commit == Committed && recovery.Entries.Count == (int)Last, context);
        Assert.True(recovery.Entries[^1].Id == new EntryId(1, Last), context);
        return false;
    }

    private static string Text(RecoveredState recovery)
    {
        var bytes = new ArrayBufferWriter<byte>();
        foreach (var chunk in recovery.OpenSnapshotData!()) // There is a snapshot.
        {
            bytes.Write(chunk.Span);
        }

        return System.Text.Encoding.UTF8.GetString(bytes.WrittenSpan);
    }
}
