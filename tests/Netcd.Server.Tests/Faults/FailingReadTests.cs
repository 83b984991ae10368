using Netcd.Disk.Files;
using Netcd.Raft;
using Netcd.Server.Lifecycle;
using Netcd.TestKit;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Faults;

/// <summary>Fails each disk read in turn. The member must report the location and what to do, and lose nothing.</summary>
[Trait("Tier", "Integration")]
public class FailingReadTests
{
    public static TheoryData<Dialect, bool, bool, DiskError> Starts => new()
    {
        { Dialect.Etcd34, true, true, DiskError.InputOutput },
        { Dialect.Etcd34, false, false, DiskError.InputOutput }, // A killed member leaves a log tail that must be inspected.
        { Dialect.Etcd34, false, false, DiskError.TooManyOpenFiles },
        { Dialect.Etcd23, false, true, DiskError.InputOutput },
        { Dialect.Etcd23, false, false, DiskError.InputOutput },
    };

    [Theory, MemberData(nameof(Starts))]
    public async Task A_read_failure_at_startup_is_reported_and_the_next_start_recovers_everything(
        Dialect dialect, bool servesV3, bool stoppedCleanly, DiskError error)
    {
        await using var history = new MemberHistory(dialect, servesV3);
        var origin = new MemoryFileSystem();
        await history.RunAsync(origin, stoppedCleanly);
        var failedStarts = 0;
        var reads = await CountStartupReadsAsync(origin, history);
        foreach (var read in Sample(reads))
        {
            foreach (var keepFailing in (bool[])[false, true])
            {
                var disk = origin.Crash(CrashKind.KillProcess, seed: 1);
                disk.FailReadAt(read, error, keepFailing);
                failedStarts += await StartFailsAsync(disk, history) ? 1 : 0;
                await AssertKeptAsync(disk, history);
            }
        }

        Assert.NotEqual(0, failedStarts);
    }

    [Theory]
    [InlineData(DiskError.InputOutput)]
    [InlineData(DiskError.TooManyOpenFiles)]
    public async Task A_read_that_fails_at_any_time_loses_nothing_acknowledged(DiskError error)
    {
        var baseline = new MemoryFileSystem();
        await using (var first = new MemberHistory(Dialect.Etcd34, servesV3: false))
        {
            await first.RunAsync(baseline, stopsCleanly: true);
        }

        foreach (var read in Sample(baseline.Reads))
        {
            var disk = new MemoryFileSystem();
            await using var history = new MemberHistory(Dialect.Etcd34, servesV3: false);
            disk.FailReadAt(read, error, keepFailing: false);
            await history.RunAsync(disk, stopsCleanly: true);
            if (history.Failure is { } failure)
            {
                OperatorMessageAssert.AssertComplete(failure);
            }

            await AssertKeptAsync(disk, history);
        }
    }

    /// <summary>Returns the numbers of the reads to fail: all, or an even share of them in a run with fewer inputs.</summary>
    private static IEnumerable<int> Sample(int reads)
    {
        var count = LongRun.Inputs(inFull: reads, inLongRun: reads);
        return Enumerable.Range(0, count).Select(i => 1 + (i * reads / count));
    }

    private static async Task<int> CountStartupReadsAsync(MemoryFileSystem origin, MemberHistory history)
    {
        var disk = origin.Crash(CrashKind.KillProcess, seed: 1);
        await using var running = await RunningMember.StartAsync(disk, history.Options);
        return disk.Reads;
    }

    /// <summary>Returns false if the member started despite the failed read.</summary>
    private static async Task<bool> StartFailsAsync(MemoryFileSystem disk, MemberHistory history)
    {
        try
        {
            await using var running = await RunningMember.StartAsync(disk, history.Options);
            history.AssertKept(running);
            return false;
        }
        catch (Exception error) when (error is IOException or MemberStartException)
        {
            OperatorMessageAssert.AssertComplete(error);
            Assert.Contains("simulated", error.Message, StringComparison.Ordinal);
            if (disk.FailedOperation!.StartsWith("read", StringComparison.Ordinal)) // Not null: the start failed because an operation did.
            {
                Assert.Contains("at byte", error.Message, StringComparison.Ordinal);
            }

            return true;
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"{disk.FailedOperation}", failure);
        }
    }

    private static async Task AssertKeptAsync(MemoryFileSystem disk, MemberHistory history)
    {
        try
        {
            await using var restarted = await RunningMember.StartAsync(disk.Crash(CrashKind.KillProcess, seed: 1), history.Options);
            history.AssertKept(restarted);
        }
        catch (Exception failure)
        {
            throw new InvalidOperationException($"after {disk.FailedOperation}", failure);
        }
    }
}
