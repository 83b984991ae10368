using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Server.Lifecycle;
using Netcd.TestKit;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Faults;

/// <summary>Fails each disk operation of a member in turn, then crashes and restarts the member.</summary>
[Trait("Tier", "Integration")]
public class FailingOperationTests
{
    [Theory]
    [InlineData(DiskError.Full, true)]
    [InlineData(DiskError.InputOutput, false)]
    [InlineData(DiskError.TooManyOpenFiles, true)]
    public async Task One_failed_operation_loses_nothing_acknowledged(DiskError error, bool servesV3)
    {
        var operations = await CountOperationsAsync(servesV3);
        for (var operation = 1; operation <= operations; operation++)
        {
            await using var history = new MemberHistory(Dialect.Etcd34, servesV3);
            var disk = await RunWithFaultAsync(history, operation, error, keepFailing: false);
            foreach (var crash in Enum.GetValues<CrashKind>())
            {
                await CheckAsync(disk, history, crash, seed: 1);
            }
        }
    }

    [Fact]
    public async Task A_power_failure_with_torn_writes_at_any_operation_loses_nothing_acknowledged()
    {
        var operations = await CountOperationsAsync(servesV3: true);
        for (var operation = 1; operation <= operations; operation++)
        {
            await using var history = new MemberHistory(Dialect.Etcd34, servesV3: true);
            var disk = await RunWithFaultAsync(history, operation, DiskError.InputOutput, keepFailing: true);
            for (var seed = 1; seed <= LongRun.Inputs(inFull: 3, inLongRun: 100); seed++)
            {
                await CheckAsync(disk, history, CrashKind.TearSectors, (ulong)seed);
            }
        }
    }

    [Theory]
    [InlineData(DiskError.Full)]
    [InlineData(DiskError.InputOutput)]
    [InlineData(DiskError.TooManyOpenFiles)]
    public async Task A_crash_loop_at_startup_does_not_grow_the_data_directory(DiskError error)
    {
        const int MinStarts = 12;
        const int MaxStarts = 60; // Threads get further in some starts than in others, and such a start may add a file permanently.
        const int MaxGrowthBytes = 600; // A start that gets far enough to publish itself adds a short entry to the log.
        await using var history = new MemberHistory(Dialect.Etcd34, servesV3: false);
        var origin = new MemoryFileSystem();
        await history.RunAsync(origin, stopsCleanly: false);
        var loops = 0;
        for (var operation = 1; operation <= LongRun.Inputs(inFull: 40, inLongRun: 120); operation++)
        {
            var disk = origin.Crash(CrashKind.TearSectors, seed: 1);
            List<(int Files, long Bytes)> sizes = [];
            var serves = false;
            while (!serves && !HasSettled())
            {
                Assert.True(sizes.Count < MaxStarts, $"{error} at operation {operation}: {string.Join(", ", sizes)}");
                disk.FailAt(operation, error, keepFailing: true);
                await using var running = await TryToStartAsync(disk, history);
                serves = running is not null;
                disk = disk.Crash(CrashKind.KillProcess, seed: 1);
                sizes.Add((DirectoryFiles.All(disk).Count(), DirectoryFiles.TotalBytes(disk)));
            }

            if (!serves)
            {
                loops++;
                await CheckAsync(disk, history, CrashKind.KillProcess, seed: 1);
            }

            // Preallocated space varies from start to start, so compare windows of several starts.
            bool HasSettled() => sizes.Count >= MinStarts
                && sizes[^4..].Max(size => size.Files) <= sizes[^8..^4].Max(size => size.Files)
                && sizes[^4..].Max(size => size.Bytes) <= sizes[^8..^4].Max(size => size.Bytes) + (4 * MaxGrowthBytes);
        }

        Assert.NotEqual(0, loops);
    }

    private static async Task<int> CountOperationsAsync(bool servesV3)
    {
        var disk = new MemoryFileSystem();
        await using var history = new MemberHistory(Dialect.Etcd34, servesV3);
        await history.RunAsync(disk, stopsCleanly: true);
        return disk.Operations;
    }

    /// <summary>Runs the workload on a disk that fails the given operation, and returns that disk.</summary>
    private static async Task<MemoryFileSystem> RunWithFaultAsync(MemberHistory history, int operation, DiskError error, bool keepFailing)
    {
        var disk = new MemoryFileSystem();
        disk.FailAt(operation, error, keepFailing);
        await history.RunAsync(disk, stopsCleanly: false);
        if (history.Failure is { } failure)
        {
            OperatorMessageAssert.AssertComplete(failure);
        }

        return disk;
    }

    private static async Task CheckAsync(MemoryFileSystem disk, MemberHistory history, CrashKind crash, ulong seed)
    {
        var crashed = disk.Crash(crash, seed);
        var files = string.Join(", ", DirectoryFiles.All(crashed));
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

    /// <summary>Returns null if the start fails with a complete error message.</summary>
    private static async Task<RunningMember?> TryToStartAsync(MemoryFileSystem disk, MemberHistory history)
    {
        try
        {
            // Use large segments, so that a growing log is not cut and its growth stays visible.
            return await RunningMember.StartAsync(disk, history.Options with { SegmentBytes = 1_000_000 });
        }
        catch (Exception failure) when (failure is IOException or MemberStartException)
        {
            OperatorMessageAssert.AssertComplete(failure);
            return null;
        }
    }
}
