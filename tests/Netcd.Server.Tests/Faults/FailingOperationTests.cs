using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Server.Startup;
using Netcd.TestKit;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Faults;

/// <summary>Each operation on the disk fails in turn under a whole member, which then crashes and starts again.</summary>
public class FailingOperationTests
{
    [Theory]
    [InlineData(DiskError.Full, true)]
    [InlineData(DiskError.InputOutput, false)]
    [InlineData(DiskError.TooManyOpenFiles, true)]
    public async Task One_failed_operation_loses_nothing_acknowledged(DiskError error, bool servesV3)
    {
        var operations = await OperationsAsync(servesV3);
        for (var operation = 1; operation <= operations; operation++)
        {
            await using var history = new MemberHistory(Dialect.Etcd34, servesV3);
            var disk = await LiveAsync(history, operation, error, keepFailing: false);
            foreach (var crash in Enum.GetValues<CrashKind>())
            {
                await CheckAsync(disk, history, crash, seed: 1);
            }
        }
    }

    [Fact]
    public async Task Power_may_fail_at_any_operation_and_tear_what_was_not_synced()
    {
        var operations = await OperationsAsync(servesV3: true);
        for (var operation = 1; operation <= operations; operation++)
        {
            await using var history = new MemberHistory(Dialect.Etcd34, servesV3: true);
            var disk = await LiveAsync(history, operation, DiskError.InputOutput, keepFailing: true);
            for (var seed = 1; seed <= LongRun.Choose(inCi: 3, inLongRun: 100); seed++)
            {
                await CheckAsync(disk, history, CrashKind.TearSectors, (ulong)seed);
            }
        }
    }

    [Theory]
    [InlineData(DiskError.Full)]
    [InlineData(DiskError.InputOutput)]
    [InlineData(DiskError.TooManyOpenFiles)]
    public async Task A_start_that_fails_again_and_again_grows_no_files(DiskError error)
    {
        const int StartsMin = 12;
        const int StartsMax = 60; // Its threads get further in some starts than in others, and one of those may add a file for good.
        const int GrowthBytesMax = 600; // A start that gets far enough to publish itself adds a short entry to the log.
        await using var history = new MemberHistory(Dialect.Etcd34, servesV3: false);
        var origin = new MemoryFileSystem();
        await history.LiveAsync(origin, stopsCleanly: false);
        var loops = 0;
        for (var operation = 1; operation <= LongRun.Choose(inCi: 40, inLongRun: 120); operation++)
        {
            var disk = origin.Crash(CrashKind.TearSectors, seed: 1);
            List<(int Files, long Bytes)> sizes = [];
            var serves = false;
            while (!serves && !HasSettled())
            {
                Assert.True(sizes.Count < StartsMax, $"{error} at operation {operation}: {string.Join(", ", sizes)}");
                disk.FailAt(operation, error, keepFailing: true);
                await using var running = await TryToStartAsync(disk, history);
                serves = running is not null;
                disk = disk.Crash(CrashKind.KillProcess, seed: 1);
                sizes.Add((Files.All(disk).Count(), Files.TotalBytes(disk)));
            }

            if (!serves)
            {
                loops++;
                await CheckAsync(disk, history, CrashKind.KillProcess, seed: 1);
            }

            // Zeros ahead of the log's end come and go from start to start, so that several are compared.
            bool HasSettled() => sizes.Count >= StartsMin
                && sizes[^4..].Max(size => size.Files) <= sizes[^8..^4].Max(size => size.Files)
                && sizes[^4..].Max(size => size.Bytes) <= sizes[^8..^4].Max(size => size.Bytes) + (4 * GrowthBytesMax);
        }

        Assert.NotEqual(0, loops);
    }

    private static async Task<int> OperationsAsync(bool servesV3)
    {
        var disk = new MemoryFileSystem();
        await using var history = new MemberHistory(Dialect.Etcd34, servesV3);
        await history.LiveAsync(disk, stopsCleanly: true);
        return disk.Operations;
    }

    /// <summary>The disk, one of whose operations failed.</summary>
    private static async Task<MemoryFileSystem> LiveAsync(MemberHistory history, int operation, DiskError error, bool keepFailing)
    {
        var disk = new MemoryFileSystem();
        disk.FailAt(operation, error, keepFailing);
        await history.LiveAsync(disk, stopsCleanly: false);
        if (history.Failure is { } failure)
        {
            OperatorText.AssertComplete(failure);
        }

        return disk;
    }

    private static async Task CheckAsync(MemoryFileSystem disk, MemberHistory history, CrashKind crash, ulong seed)
    {
        var crashed = disk.Crash(crash, seed);
        var files = string.Join(", ", Files.All(crashed));
        try
        {
            await using var restarted = await RunningMember.StartAsync(crashed, history.Options);
            history.AssertKept(restarted);
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"{disk.FailedOperation}, then {crash} with seed {seed}: {files}", failure);
        }
    }

    /// <summary>Null if the member says why it cannot start.</summary>
    private static async Task<RunningMember?> TryToStartAsync(MemoryFileSystem disk, MemberHistory history)
    {
        try
        {
            // A log that grew would not be cut into segments.
            return await RunningMember.StartAsync(disk, history.Options with { SegmentBytes = 1_000_000 });
        }
        catch (Exception failure) when (failure is IOException or MemberStartException)
        {
            OperatorText.AssertComplete(failure);
            return null;
        }
    }
}
