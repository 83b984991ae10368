using System.Buffers;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk;
using Netcd.Disk.Backend.Schema;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Lifecycle;
using Netcd.TestKit;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Faults;

/// <summary>
/// Truncates, corrupts or zeroes one file of a member. The member must either start with a prefix of the writes, or name the damaged
/// file and say what to do.
/// </summary>
[Trait("Tier", "Integration")]
public class DamagedFileTests
{
    private const int BoundaryBytes = 24;
    private const int PageBytes = 4096;

    public enum Damage
    {
        Cut,
        Flip,
        Zero,
    }

    public static TheoryData<Dialect, Damage, bool> Kinds => new()
    {
        { Dialect.Etcd34, Damage.Cut, true },
        { Dialect.Etcd34, Damage.Flip, true },
        { Dialect.Etcd34, Damage.Zero, true },
        { Dialect.Etcd34, Damage.Cut, false }, // A killed member leaves preallocated zeros after the end of the log.
        { Dialect.Etcd34, Damage.Flip, false },
        { Dialect.Etcd34, Damage.Zero, false },
        { Dialect.Etcd23, Damage.Cut, true },
        { Dialect.Etcd23, Damage.Flip, true },
        { Dialect.Etcd23, Damage.Zero, true },
    };

    [Theory, MemberData(nameof(Kinds))]
    public async Task Damage_at_page_boundaries_and_in_the_last_records_is_survived_or_reported(
        Dialect dialect, Damage damage, bool stopsCleanly)
    {
        await using var history = new MemberHistory(dialect, servesV3: false);
        var origin = new MemoryFileSystem();
        await history.RunAsync(origin, stopsCleanly);
        origin = origin.Crash(CrashKind.KillProcess, seed: 1);
        foreach (var file in DirectoryFiles.All(origin))
        {
            var content = origin.ReadAll(file);

            // Zeroing from anywhere in a run of zeros gives the same file.
            foreach (var offset in OffsetsOf(content).DistinctBy(offset => damage == Damage.Zero ? NextNonZero(content, offset) : offset))
            {
                var disk = origin.Crash(CrashKind.KillProcess, seed: 1);
                disk.WriteAll(file, Damaged(content, offset, damage));
                await CheckAsync(disk, history, damage, file, offset);
            }
        }
    }

    /// <summary>No older file can replace the backend, and no loss from it may go unnoticed.</summary>
    [Theory]
    [InlineData(Damage.Cut)]
    [InlineData(Damage.Flip)]
    [InlineData(Damage.Zero)]
    public async Task Damage_to_v3_keys_is_reported_or_harmless(Damage damage)
    {
        const string File = "/data/member/snap/db";
        await using var history = new MemberHistory(Dialect.Etcd34, servesV3: true);
        var origin = new MemoryFileSystem();
        await history.RunAsync(origin, stopsCleanly: true);
        var content = origin.ReadAll(File);
        var failedStarts = 0;
        foreach (var offset in OffsetsOf(content))
        {
            var disk = origin.Crash(CrashKind.KillProcess, seed: 1);
            disk.WriteAll(File, Damaged(content, offset, damage));
            try
            {
                await using var restarted = await RunningMember.StartAsync(disk, history.Options);
                history.AssertKept(restarted);
            }
            catch (DataDirectoryException error)
            {
                failedStarts++;
                Assert.Equal(File, error.Path);
                OperatorMessageAssert.AssertComplete(error);
            }
        }

        Assert.NotEqual(0, failedStarts);
    }

    [Fact]
    public async Task An_intact_snapshot_with_an_invalid_store_fails_the_start_with_advice()
    {
        var disk = new MemoryFileSystem();
        await using var history = new MemberHistory(Dialect.Etcd34, servesV3: false);
        await history.RunAsync(disk, stopsCleanly: true);
        var directoryOptions = new DataDirectoryOptions { Path = history.Options.DataDirectory };
        using (var directory = DataDirectory.Open(disk, directoryOptions, NullLogger.Instance))
        {
            var recovery = directory.Recover(requiresEtcd3: static _ => false);
            var last = recovery.Entries.Count > 0 ? recovery.Entries[^1].Id : recovery.Snapshot!.Id;
            directory.MarkSnapshot(last);
            directory.SaveSnapshot(
                new SnapshotMetadata { Id = last, Voters = [], Learners = [] }, BackendMembership.Empty,
                output => output.Write("{\"Root\":7}"u8));
            directory.CloseCleanly();
        }

        var error = await Assert.ThrowsAsync<MemberStartException>(() => RunningMember.StartAsync(disk, history.Options));

        Assert.Contains("at byte", error.Message, StringComparison.Ordinal);
        OperatorMessageAssert.AssertComplete(error);

        // A repair of other damage looks for peers in that snapshot.
        disk.WriteAll("/data/member/snap/db", new byte[2 * PageBytes]);
        OperatorMessageAssert.AssertComplete(await Assert.ThrowsAsync<DataDirectoryException>(
            () => RunningMember.StartAsync(disk, history.Options with { Repairs = true })));
    }

    /// <summary>Returns the offsets to damage: both ends of the file, its page boundaries, and every byte of its last records.</summary>
    private static IEnumerable<int> OffsetsOf(byte[] content)
    {
        var end = content.AsSpan().LastIndexOfAnyExcept((byte)0) + 1;
        var lastRecords = Math.Max(end - LongRun.Inputs(inFull: 260, inLongRun: int.MaxValue / 2), 0);
        var boundaries = Enumerable.Range(0, content.Length).Where(offset => offset % PageBytes < BoundaryBytes);
        return boundaries.Concat(Enumerable.Range(lastRecords, end - lastRecords)).Distinct();
    }

    private static int NextNonZero(byte[] content, int offset) =>
        content.AsSpan(offset).IndexOfAnyExcept((byte)0) is >= 0 and var distance ? offset + distance : content.Length;

    private static byte[] Damaged(byte[] content, int offset, Damage damage)
    {
        var damaged = content.ToArray();
        switch (damage)
        {
            case Damage.Cut:
                return damaged[..offset];
            case Damage.Flip:
                damaged[offset] ^= 0x55;
                return damaged;
            case Damage.Zero:
                damaged.AsSpan(offset).Clear();
                return damaged;
            default:
                throw new ArgumentOutOfRangeException(nameof(damage));
        }
    }

    private static async Task CheckAsync(MemoryFileSystem disk, MemberHistory history, Damage damage, string file, int offset)
    {
        try
        {
            await using var restarted = await RunningMember.StartAsync(disk, history.Options);
            if (damage == Damage.Flip)
            {
                history.AssertKept(restarted); // A crash never flips bits, so this must not be mistaken for the end of the log.
            }
            else
            {
                history.AssertPrefix(restarted);
            }
        }
        catch (IOException stopped)
        {
            OperatorMessageAssert.AssertComplete(stopped);
            if (file.EndsWith("/db", StringComparison.Ordinal))
            {
                await FollowAdviceAsync(disk, history, file);
            }
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"{damage} of {file} at byte {offset}", failure);
        }
    }

    /// <summary>A damaged backend can be removed, because it holds no v2 data.</summary>
    private static async Task FollowAdviceAsync(MemoryFileSystem disk, MemberHistory history, string backend)
    {
        disk.DeleteFile(backend);
        await using var restarted = await RunningMember.StartAsync(disk, history.Options);
        history.AssertKept(restarted);
        Assert.True(disk.FileExists(backend), "no new backend was made");
    }
}
