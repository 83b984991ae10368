using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Server.Proposals;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Faults;

public class DiskFaultTests
{
    [Fact]
    public async Task On_a_full_disk_writes_are_rejected_and_reads_still_work()
    {
        var disk = new MemoryFileSystem();
        await using var running = await RunningMember.StartAsync(disk);
        await running.PutAsync("/before", "x");

        disk.IsFull = true;
        var result = await FillAsync(running);

        Assert.Equal(ProposalResult.NoSpace, result);
        Assert.Equal(ProposalResult.NoSpace, await ProposeAsync(running, "/refused"));
        Assert.Equal("x", running.Read("/before"));
        Assert.True(running.Member.Disk.RejectsWrites);
        Assert.False(await IsHealthyAsync(running));
    }

    [Fact]
    public async Task Writes_resume_automatically_once_there_is_space()
    {
        var disk = new MemoryFileSystem();
        await using var running = await RunningMember.StartAsync(disk);
        disk.IsFull = true;
        await FillAsync(running);

        disk.IsFull = false;
        await running.TickUntilAsync(async () => await ProposeAsync(running, "/after") is ProposalResult.V2Applied);
        var acknowledged = running.Member.V2Store.CurrentIndex;
        Assert.True(await IsHealthyAsync(running));
        await running.RestartAsync();

        Assert.Equal("x", running.Read("/after"));
        Assert.Equal(acknowledged + 1, running.Member.V2Store.CurrentIndex);
    }

    [Fact]
    public async Task A_disk_that_was_full_at_a_crash_loses_nothing_acknowledged()
    {
        var disk = new MemoryFileSystem();
        await using var running = await RunningMember.StartAsync(disk);
        disk.IsFull = true;
        await FillAsync(running);
        var acknowledged = running.Read("/fill");

        await using var restarted = await RunningMember.StartAsync(disk.Crash(CrashKind.LoseUnsynced, seed: 1));

        Assert.NotNull(acknowledged);
        Assert.Equal(acknowledged, restarted.Read("/fill"));
    }

    [Theory]
    [InlineData(DiskError.InputOutput)]
    [InlineData(DiskError.Full)] // NFS and thin-provisioned volumes report a full disk at sync.
    public async Task A_failed_sync_stops_the_member_with_an_error_that_names_the_file(DiskError error)
    {
        var disk = new MemoryFileSystem();
        await using var running = await RunningMember.StartAsync(disk);

        disk.FailAt(operation: 2, error, keepFailing: true); // Operation 1 is the write, 2 its sync.
        var result = await ProposeAsync(running, "/lost");
        var failure = await Assert.ThrowsAsync<DiskFailedException>(() => running.Member.Completion);

        Assert.Equal(ProposalResult.Stopped, result);
        Assert.Equal("sync", failure.Operation);
        Assert.Contains(".wal", failure.Message, StringComparison.Ordinal);
        await running.Member.StopAsync();
        Assert.Contains(failure.Message, running.Log.Lines.Last(), StringComparison.Ordinal); // Operators look at the last log line.
    }

    [Theory]
    [InlineData(CrashKind.KillProcess)]
    [InlineData(CrashKind.LoseUnsynced)]
    [InlineData(CrashKind.TearSectors)]
    public async Task A_crash_at_any_time_keeps_every_acknowledged_write(CrashKind crash)
    {
        for (var seed = 1UL; seed <= 20; seed++)
        {
            var disk = new MemoryFileSystem();
            await using var running = await RunningMember.StartAsync(disk, snapshotCount: 5);
            for (var i = 0UL; i < seed * 2; i++)
            {
                await running.PutAsync($"/k/{i}", $"{i}");
            }

            await using var restarted = await RunningMember.StartAsync(disk.Crash(crash, seed));

            for (var i = 0UL; i < seed * 2; i++)
            {
                Assert.True(restarted.Read($"/k/{i}") == $"{i}", $"seed {seed}, {crash}: /k/{i} is gone");
            }
        }
    }

    /// <summary>Writes until the log's preallocated space is used up and the disk reports that it is full.</summary>
    private static async Task<ProposalResult> FillAsync(RunningMember running)
    {
        var value = new string('x', 64 * 1024);
        ProposalResult result;
        var round = 0;
        do
        {
            result = await running.Member.Proposals.ProposeAsync(
                RunningMember.Put("/fill", $"{round++}{value}"), CancellationToken.None);
        }
        while (result is ProposalResult.V2Applied);

        return result;
    }

    private static ValueTask<ProposalResult> ProposeAsync(RunningMember running, string key) =>
        running.Member.Proposals.ProposeAsync(RunningMember.Put(key, "x"), CancellationToken.None);

    private static Task<bool> IsHealthyAsync(RunningMember running) =>
        running.Member.IsHealthyAsync(TimeSpan.FromSeconds(10), CancellationToken.None);
}
