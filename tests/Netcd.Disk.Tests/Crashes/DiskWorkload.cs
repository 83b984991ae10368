using System.Buffers;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Backend.Schema;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.TestKit.Files;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Tests.Crashes;

/// <summary>A short run of a member's disk operations: saves, segment cuts, snapshots and purges. Records what was acknowledged.</summary>
/// <param name="dialect">The directory's dialect.</param>
/// <param name="servesV3">Whether each snapshot has v3 keys: one more value, which is derived from its index.</param>
internal sealed class DiskWorkload(Dialect dialect, bool servesV3)
{
    private const int Steps = 24;
    private const int SnapshotInterval = 7;
    private const string KeyBucket = "key";

    private readonly List<Entry> _acknowledged = [];
    private HardState _acknowledgedState;

    /// <summary>Limits that are small enough for a run to do every kind of operation several times.</summary>
    public DataDirectoryOptions Options { get; } = TestDirectory.Options(dialect) with
    {
        SegmentBytes = 3000,
        ZeroFillBytes = 4096,
        SnapshotsMax = 2,
        WalsMax = 2,
        LeavesV3DataUntouched = !servesV3,
    };

    /// <summary>Runs the workload. Disk exceptions propagate.</summary>
    public void Run(MemoryFileSystem disk)
    {
        using var directory = TestDirectory.Open(disk, Options);
        directory.Create(TestDirectory.Metadata);
        for (var step = 1; step <= Steps; step++)
        {
            Save(directory, (ulong)step);
            if (step % SnapshotInterval == 0)
            {
                TakeSnapshot(directory);
            }
        }

        directory.CloseCleanly();
    }

    /// <summary>Checks that everything acknowledged is recovered intact and that the member can keep writing.</summary>
    public void Check(MemoryFileSystem disk)
    {
        var recovered = Recover(disk);
        if (recovered is null)
        {
            Assert.Empty(_acknowledged);
            return;
        }

        Assert.Equal(recovered.Value.Last, Recover(disk)!.Value.Last - 1); // Each recovery adds one entry.
    }

    private void Save(DataDirectory directory, ulong step)
    {
        var first = (ulong)_acknowledged.Count + 1;
        var entries = Enumerable.Range(0, 1 + (int)(step % 3))
            .Select(i => TestDirectory.Entry(term: 1 + (step / 5), first + (ulong)i, bytes: 60 + (31 * (int)step))).ToList();
        var state = TestDirectory.State(term: 1 + (step / 5), commit: first - 1);
        directory.Wal.Save(state, entries);
        _acknowledged.AddRange(entries);
        _acknowledgedState = state;
        directory.Wal.Save(state with { Commit = entries[^1].Index }, []);
    }

    private void TakeSnapshot(DataDirectory directory)
    {
        var id = _acknowledged[^1].Id;
        directory.MarkSnapshot(id);
        if (servesV3)
        {
            var key = new RevisionId((long)id.Index, Sub: 0).WriteTo(new byte[RevisionKey.BytesMax], isTombstone: false).ToArray();
            var keys = new BucketSource(KeyBucket, static _ => { }) { ReadAfter = (_, take) => take(key, RevisionsData(id.Index)) };
            directory.Backend.Commit(new BackendCommit(id.Index, BackendMembership.Empty, [keys, new("meta", static _ => { })]));
            directory.MarkIfHasV3Data();
        }

        directory.SaveSnapshot(
            new SnapshotMetadata { Id = id, Voters = [TestDirectory.Metadata.Member] }, BackendMembership.Empty,
            output => output.Write(SnapshotData(id)));
        directory.ReleaseWal(id.Index);
        directory.Purge();
    }

    private static byte[] SnapshotData(EntryId id) => TestDirectory.Entry(id.Term, id.Index, bytes: 2000).Data.ToArray();

    private static byte[] RevisionsData(ulong index) => TestDirectory.Entry(term: 1, index, bytes: 5000).Data.ToArray();

    private (ulong Last, HardState State)? Recover(MemoryFileSystem disk)
    {
        using var directory = TestDirectory.Open(disk, Options);
        if (!directory.Startup.IsInitialized)
        {
            return null;
        }

        var recovery = directory.Recover();
        Assert.Equal(TestDirectory.Metadata, recovery.Metadata);
        var start = recovery.Snapshot?.Id.Index ?? 0;
        if (recovery.Snapshot is { } snapshot)
        {
            var data = recovery.OpenSnapshotData!().SelectMany(chunk => chunk.ToArray()).ToArray();
            Assert.Equal(SnapshotData(snapshot.Id), data);
        }

        var expected = _acknowledged.Skip((int)start).ToList();
        Assert.True(recovery.Entries.Count >= expected.Count,
            $"{_acknowledged.Count} entries acknowledged, {start} + {recovery.Entries.Count} recovered");
        TestDirectory.AssertSame(expected, [.. recovery.Entries.Take(expected.Count)]);
        Assert.True(recovery.State.Term >= _acknowledgedState.Term);
        if (recovery.State.Term == _acknowledgedState.Term && !_acknowledgedState.IsEmpty)
        {
            Assert.Equal(_acknowledgedState.Vote, recovery.State.Vote);
        }

        var last = start + (ulong)recovery.Entries.Count;
        if (servesV3)
        {
            CheckRevisions(directory, start, last);
        }

        var next = TestDirectory.Entry(term: 100, last + 1, bytes: 10);
        directory.Wal.Save(TestDirectory.State(term: 100, recovery.State.Commit), [next]);
        if (_acknowledged.Count <= (int)last)
        {
            _acknowledged.AddRange(recovery.Entries.Skip(_acknowledged.Count - (int)start));
            _acknowledged.Add(next);
            _acknowledgedState = TestDirectory.State(term: 100, recovery.State.Commit);
        }

        return (last, recovery.State);
    }
    /// <summary>The v3 keys may be ahead of the snapshot but not of the log, and must match their consistent index.</summary>
    private static void CheckRevisions(DataDirectory directory, ulong start, ulong last)
    {
        byte[]? data = null;
        var index = directory.Startup.ReadV3Data([KeyBucket], (_, _, value) => data = value.ToArray(), visitHeader: null);
        Assert.InRange(index, start, last);
        Assert.Equal(index == 0 ? null : RevisionsData(index), data);
    }
}
