using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.TestKit.Files;

namespace Netcd.Disk.Tests.Crashes;

/// <summary>A member writes while it syncs, so several writes can be torn. Sync marks distinguish that from corruption.</summary>
[Trait("Tier", "Integration")]
public class OverlappingWriteTests
{
    private const int SectorBytes = 512;

    [Theory]
    [InlineData(Dialect.Etcd23, 64_000_000)]
    [InlineData(Dialect.Etcd34, 64_000_000)]
    [InlineData(Dialect.Etcd34, 5_000)]
    public void A_power_cut_amid_overlapping_writes_keeps_all_that_was_synced(Dialect dialect, int segmentBytes)
    {
        for (var seed = 0; seed < 300; seed++)
        {
            var random = new Random(seed);
            var log = new OverlappingLog(dialect, segmentBytes);
            for (var steps = 1 + random.Next(30); steps > 0; steps--)
            {
                log.Write(bytes: random.Next(900));
                if (random.Next(3) == 0)
                {
                    log.SyncAgain();
                }
            }

            var entries = Recover(log.Disk.Crash(CrashKind.TearSectors, (ulong)seed)).Entries;

            Assert.True(entries.Count >= log.SyncedCount, $"seed {seed}");
            TestDirectory.AssertSame(log.Entries.Take(entries.Count), entries);
        }
    }

    [Fact]
    public void A_zeroed_sector_in_the_middle_is_corruption_although_no_write_found_the_disk_idle()
    {
        var log = new OverlappingLog(Dialect.Etcd34, segmentBytes: 64_000_000);
        var provenEnd = 0;
        for (var i = 0; i < 40; i++)
        {
            log.Write(bytes: 700);
            log.SyncAgain();
            provenEnd = i == 30 ? log.Disk.ReadAll(TestDirectory.FirstSegment).AsSpan().LastIndexOfAnyExcept((byte)0) : provenEnd;
        }

        for (var start = SectorBytes; start + SectorBytes <= provenEnd; start += SectorBytes)
        {
            var disk = log.Disk.Crash(CrashKind.KillProcess, seed: 0);
            var bytes = disk.ReadAll(TestDirectory.FirstSegment);
            bytes.AsSpan(start, SectorBytes).Clear();
            disk.WriteAll(TestDirectory.FirstSegment, bytes);

            Assert.Throws<WalCorruptException>(() => Recover(disk));
        }
    }

    [Fact]
    public void A_start_rewrites_all_writes_that_a_failed_sync_has_dropped()
    {
        var log = new OverlappingLog(Dialect.Etcd34, segmentBytes: 64_000_000);
        for (var i = 0; i < 10; i++)
        {
            log.Write(bytes: 700);
            if (i < 5)
            {
                log.SyncAgain();
            }
        }

        log.Disk.FailAt(operation: 1, DiskError.Other, keepFailing: false);
        Assert.Throws<DiskFailedException>(log.Wal.Sync);
        var restarted = log.Disk.Crash(CrashKind.KillProcess, seed: 0);
        Recover(restarted);

        TestDirectory.AssertSame(log.Entries, Recover(restarted.Crash(CrashKind.LoseUnsynced, seed: 0)).Entries);
    }

    private static RecoveredState Recover(MemoryFileSystem disk)
    {
        using var directory = TestDirectory.Open(disk, TestDirectory.Options(dialect: null));
        return directory.Recover();
    }

    /// <summary>A WAL with a sync that is always under way, as that of a busy member.</summary>
    private sealed class OverlappingLog
    {
        private readonly List<Action> _syncEnds = [];
        private long _lastWrite;
        private (long Write, int Count) _syncing;

        public OverlappingLog(Dialect dialect, int segmentBytes) =>
            Wal = TestDirectory.Create(Disk, TestDirectory.Options(dialect) with { SegmentBytes = segmentBytes }).Wal;

        public MemoryFileSystem Disk { get; } = new();

        public Wal Wal { get; }

        public List<Entry> Entries { get; } = [];

        public int SyncedCount { get; private set; }

        /// <summary>Writes an entry, and then its commit index.</summary>
        public void Write(int bytes)
        {
            var index = (ulong)Entries.Count + 1;
            Entries.Add(TestDirectory.Entry(term: 1, index, bytes));
            Wal.Write(TestDirectory.State(term: 1, commit: index - 1), [Entries[^1]]);
            _lastWrite = Wal.Write(TestDirectory.State(term: 1, commit: index), []);
        }

        /// <summary>Ends the sync that is under way, and begins the next.</summary>
        public void SyncAgain()
        {
            _syncEnds.ForEach(static end => end());
            _syncEnds.Clear();
            Wal.ConfirmSynced(_syncing.Write);
            SyncedCount = _syncing.Count;

            _syncing = (_lastWrite, Entries.Count);
            Disk.DeferredSyncs = _syncEnds;
            Wal.Sync();
            Disk.DeferredSyncs = null;
        }
    }
}
