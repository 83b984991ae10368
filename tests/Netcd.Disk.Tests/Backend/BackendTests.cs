using System.Buffers;
using System.IO.Compression;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Disk.OldData;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.TestKit.Files;
using Netcd.TestKit.Fixtures;

namespace Netcd.Disk.Tests.Backend;

public class BackendTests
{
    /// <summary>The backend file of a real etcd 3.4.23 after three v3 puts.</summary>
    private const string V3KeysFixture = "etcd-3.4.23-v3-keys.db.gz";

    private const string SnapshotsPath = TestDirectory.Root + "/member/snap";
    private const int SectorBytes = 512;

    [Fact]
    public void A_new_backend_is_readable_and_empty()
    {
        var (disk, backend) = NewBackend();
        backend.EnsureConsistentIndex();
        Assert.Equal(0ul, backend.Summarize().Index);
        Assert.False(backend.Summarize().HasKeys);
        Assert.Equal(16384, disk.ReadAll(backend.FilePath).Length);
    }

    [Fact]
    public void The_consistent_index_is_raised_in_place_and_never_lowered()
    {
        var (disk, backend) = NewBackend();
        backend.EnsureConsistentIndex();
        var before = disk.ReadAll(backend.FilePath);
        backend.RaiseConsistentIndex(index: 6);
        backend.RaiseConsistentIndex(index: 3);
        backend.EnsureConsistentIndex();
        Assert.Equal(6ul, backend.Summarize().Index);
        var after = disk.ReadAll(backend.FilePath);
        Assert.Equal(1, before.Zip(after).Count(pair => pair.First != pair.Second));
    }

    [Fact]
    public void A_backend_without_a_consistent_index_gets_one_and_keeps_its_contents()
    {
        var (disk, backend) = NewBackend();
        disk.WriteAll(backend.FilePath, Unpack("etcd-3.4.23-no-index.db.gz"));
        var before = ReadBuckets(disk, backend);
        Assert.DoesNotContain(before.Single(bucket => bucket.Name == "meta").Pairs, IsIndex);

        backend.EnsureConsistentIndex();
        backend.RaiseConsistentIndex(index: 9);
        var after = ReadBuckets(disk, backend);
        Assert.Equal(before.Select(bucket => bucket.Name), after.Select(bucket => bucket.Name));
        foreach (var (old, now) in before.Zip(after))
        {
            Assert.Equal(old.Pairs, now.Pairs.Where(pair => !IsIndex(pair) && !pair.Key.SequenceEqual(CurrentFlag.Key)), (left, right) =>
                left.Key.AsSpan().SequenceEqual(right.Key) && left.Value.AsSpan().SequenceEqual(right.Value));
        }

        Assert.Equal(9ul, backend.Summarize().Index);
    }

    [Theory]
    [InlineData("etcd-3.4.23-backup.db.gz")]
    [InlineData("etcd-3.5.30-backup.db.gz")]
    public void A_backend_from_etcdctl_backup_has_no_v3_keys(string fixture)
    {
        var (disk, backend) = NewBackend();
        disk.WriteAll(backend.FilePath, Unpack(fixture));

        Assert.False(backend.Summarize().HasKeys);
    }

    [Fact]
    public void The_consistent_index_of_an_etcd_3_4_backend_is_read_and_raised()
    {
        using var fixture = EtcdFixture.Unpack("etcd-3.4.23-v2");
        var directory = Path.Combine(fixture.DataDirectories[0], "member/snap");
        var backend = new BackendFile(new PhysicalFileSystem(), directory, NullLogger.Instance);
        Assert.False(backend.Summarize().HasKeys);
        Assert.InRange(backend.Summarize().Index ?? 0, 183ul, 192ul);
        backend.RaiseConsistentIndex(index: 1000);
        Assert.Equal(1000ul, backend.Summarize().Index);
    }

    /// <summary>etcd 3.6 reads the members, the removed members and the cluster version only from this file.</summary>
    [Fact]
    public void A_snapshot_stores_the_membership_in_the_backend_as_etcd_does()
    {
        using var fixture = EtcdFixture.Unpack("etcd-3.4.23-v2");
        var (disk, backend) = NewBackend();
        disk.WriteAll(backend.FilePath, File.ReadAllBytes(Path.Combine(fixture.DataDirectories[0], "member/snap/db")));
        var written = ReadBuckets(disk, backend);
        var (key, json) = Assert.Single(PairsOf(written, "members"));
        var cluster = new BackendMembership(
            new Dictionary<MemberId, byte[]> { [new MemberId(Convert.ToUInt64(key, fromBase: 16))] = Encoding.UTF8.GetBytes(json) },
            Removed: [new MemberId(0x2a)],
            Version: "3.4.0");
        disk.DeleteFile(backend.FilePath);
        backend.EnsureConsistentIndex();

        backend.PrepareForSnapshot(index: 9, cluster);
        backend.PrepareForSnapshot(index: 9, cluster);
        backend.PrepareForSnapshot(index: 8, BackendMembership.Empty); // An older snapshot that was saved later.

        var now = ReadBuckets(disk, backend);
        Assert.Equal(written.Select(bucket => bucket.Name), now.Select(bucket => bucket.Name));
        Assert.Equal(PairsOf(written, "members"), PairsOf(now, "members"));
        Assert.Equal(PairsOf(written, "cluster"), PairsOf(now, "cluster"));
        Assert.Equal(("2a", "removed"), Assert.Single(PairsOf(now, "members_removed")));
        Assert.Equal(["consistent_index"], PairsOf(now, "meta").Select(pair => pair.Item1));
        Assert.Equal(9ul, backend.Summarize().Index);
    }

    [Fact]
    public void An_index_whose_sync_failed_is_written_again()
    {
        var (disk, backend) = NewBackend();
        disk.WriteAll(backend.FilePath, Unpack(V3KeysFixture));
        disk.FailAt(operation: 4, DiskError.Full, keepFailing: false); // After two openings and the write.
        var failure = Assert.Throws<DiskFailedException>(() => backend.RaiseConsistentIndex(index: 1_000_000));
        Assert.Equal("sync", failure.Operation);

        backend.RaiseConsistentIndex(index: 1_000_000);

        var recovered = new BackendFile(disk.Crash(CrashKind.LoseUnsynced, seed: 1), SnapshotsPath, NullLogger.Instance);
        Assert.Equal(1_000_000ul, recovered.Summarize().Index);
    }

    [Fact]
    public void Keys_received_from_an_etcd_leader_are_loaded_at_the_next_start()
    {
        var disk = new MemoryFileSystem();
        var options = TestDirectory.Options(dialect: null);
        TestDirectory.Bootstrap(disk, options).CloseCleanly();
        using (var directory = TestDirectory.Open(disk, options))
        {
            directory.Recover();
            using var keys = Receive(directory, Unpack(V3KeysFixture), out var index);
            using var snapshot = directory.ReceiveSnapshot();
            snapshot.Data.Write("{}"u8);
            snapshot.Finish(new SnapshotMetadata { Id = new EntryId(Term: 2, index), Voters = [TestDirectory.Metadata.Member] });
            directory.InstallSnapshot(snapshot, keys, BackendMembership.Empty, TestDirectory.State(term: 2, index));
        }

        using var again = TestDirectory.Open(disk, options);
        again.Recover();
        var found = 0;
        again.Startup.ReadV3Data(["key"], (_, _, _) => found++, visitHeader: null);
        Assert.Equal(3, found);
    }

    [Fact]
    public void Users_received_from_an_etcd_leader_are_enforced_at_the_next_start()
    {
        var (disk, options) = (new MemoryFileSystem(), TestDirectory.Options(dialect: null));
        TestDirectory.Bootstrap(disk, options).CloseCleanly();
        using (var directory = TestDirectory.Open(disk, options))
        {
            directory.Recover();
            var sent = BackendBuilder.Build([new("authUsers", [("root"u8.ToArray(), [1])])], consistentIndex: 50);
            using var users = Receive(directory, sent, out var index);
            BucketSource[] marked =
            [
                new("authUsers", static take => take("root"u8, [1])), new("meta", static take => take(UsersMarker.Key, [])),
            ];
            users.Store.Commit(new BackendCommit(index, BackendMembership.Empty, marked));
            using var snapshot = directory.ReceiveSnapshot();
            snapshot.Data.Write("{}"u8);
            snapshot.Finish(new SnapshotMetadata { Id = new EntryId(Term: 2, index), Voters = [TestDirectory.Metadata.Member] });
            directory.InstallSnapshot(snapshot, users, BackendMembership.Empty, TestDirectory.State(term: 2, index));
        }

        using var again = TestDirectory.Open(disk, options);
        again.Recover();
        var found = new List<byte[]>();
        again.Startup.ReadV3Data(["meta", "authUsers"], (_, key, _) => found.Add(key.ToArray()), visitHeader: null);
        Assert.Contains(UsersMarker.Key.ToArray(), found);
        Assert.Contains("root"u8.ToArray(), found);
    }

    [Fact]
    public void The_v3_keys_of_an_etcd_can_be_left_untouched()
    {
        var (disk, backend) = NewBackend();
        TestDirectory.Bootstrap(disk, TestDirectory.Options(dialect: null)).CloseCleanly();
        disk.WriteAll(backend.FilePath, Unpack(V3KeysFixture));

        using var directory = TestDirectory.Open(disk, TestDirectory.Options(dialect: null) with { LeavesV3DataUntouched = true });
        directory.Recover();
        Assert.False(directory.KeepsV3Data);
        Assert.True(backend.Summarize().HasKeys);
    }

    [Fact]
    public void Any_corrupt_byte_yields_a_result_or_an_error_that_names_the_file()
    {
        var (disk, backend) = NewBackend();
        var original = Unpack(V3KeysFixture);
        for (var offset = 0; offset < original.Length; offset++)
        {
            var damaged = original.ToArray();
            damaged[offset] ^= 0xff;
            disk.WriteAll(backend.FilePath, damaged);
            try
            {
                backend.Summarize();
            }
            catch (DataDirectoryException failure)
            {
                Assert.Equal(backend.FilePath, failure.Path);
            }
        }
    }

    [Fact]
    public void A_corrupt_backend_with_v3_keys_is_rejected_or_unchanged_except_for_the_index()
    {
        var origin = new MemoryFileSystem();
        TestDirectory.Bootstrap(origin, TestDirectory.Options(dialect: null)).CloseCleanly();
        foreach (var (damaged, damage) in Corruptions(Unpack(V3KeysFixture)))
        {
            var disk = origin.Crash(CrashKind.KillProcess, seed: 1);
            var backend = new BackendFile(disk, SnapshotsPath, NullLogger.Instance);
            disk.WriteAll(backend.FilePath, damaged);
            try
            {
                using var directory = TestDirectory.Open(disk, TestDirectory.Options(dialect: null) with { LeavesV3DataUntouched = true });
                directory.Recover();
                backend.PrepareForSnapshot(index: 1_000_000, BackendMembership.Empty);
                Assert.True(IsSameExceptForIndex(damaged, disk.ReadAll(backend.FilePath)), $"{damage}: other bytes were written");
            }
            catch (DataDirectoryException refused)
            {
                Assert.Equal(backend.FilePath, refused.Path);
            }
            catch (Exception failure) when (failure is not Xunit.Sdk.XunitException)
            {
                throw new InvalidOperationException(damage, failure);
            }
        }
    }

    /// <summary>Yields the file truncated at each sector, zeroed from each sector on, and with each nonzero byte modified.</summary>
    private static IEnumerable<(byte[] Damaged, string Damage)> Corruptions(byte[] original)
    {
        for (var offset = 0; offset < original.Length; offset++)
        {
            if (offset % SectorBytes == 0)
            {
                yield return (original[..offset], $"cut at byte {offset}");
                yield return ([.. original[..offset], .. new byte[original.Length - offset]], $"zeros from byte {offset}");
            }

            if (original[offset] != 0)
            {
                foreach (var value in (byte[])[0, (byte)~original[offset], (byte)(original[offset] ^ 1)])
                {
                    var changed = original.ToArray();
                    changed[offset] = value;
                    yield return (changed, $"byte {offset} set to {value:x2}");
                }
            }
        }
    }

    private static bool IsSameExceptForIndex(byte[] before, byte[] after)
    {
        var changed = Enumerable.Range(0, Math.Min(before.Length, after.Length))
            .Where(offset => after[offset] != before[offset]).ToList();
        return before.Length == after.Length && (changed.Count == 0 || changed[^1] - changed[0] < sizeof(ulong));
    }

    private static (MemoryFileSystem Disk, BackendFile Backend) NewBackend()
    {
        var disk = new MemoryFileSystem();
        disk.CreateDirectory(SnapshotsPath);
        return (disk, new BackendFile(disk, SnapshotsPath, NullLogger.Instance));
    }

    private static List<BackendBucket> ReadBuckets(MemoryFileSystem disk, BackendFile backend)
    {
        using var file = disk.Open(backend.FilePath, FileOpenMode.Read);
        return new BoltReader(file).ReadBuckets();
    }

    private static IEnumerable<(string Key, string Value)> PairsOf(IEnumerable<BackendBucket> buckets, string name) =>
        buckets.Single(bucket => bucket.Name == name).Pairs
            .Select(pair => (Encoding.UTF8.GetString(pair.Key), Encoding.UTF8.GetString(pair.Value)));

    private static bool IsIndex((byte[] Key, byte[] Value) pair) => pair.Key.AsSpan().SequenceEqual("consistent_index"u8);

    private static IncomingBackend Receive(DataDirectory directory, byte[] sent, out ulong index)
    {
        var received = directory.ReceiveBackend(static (stored, header) => header.Write(stored))!;
        received.Data.Write(sent);
        index = received.Finish(buckets: [], static (_, _, _) => { }, visitHeader: null);
        return received;
    }

    private static byte[] Unpack(string name)
    {
        using var packed = File.OpenRead(Path.Combine(AppContext.BaseDirectory, "Fixtures", name));
        using var unpacked = new GZipStream(packed, CompressionMode.Decompress);
        using var bytes = new MemoryStream();
        unpacked.CopyTo(bytes);
        return bytes.ToArray();
    }
}
