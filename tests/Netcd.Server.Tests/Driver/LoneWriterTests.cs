using Netcd.Disk;
using Netcd.Disk.Files;
using Netcd.Mvcc.Commands;
using Netcd.Server.Proposals;
using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Driver;

/// <summary>A client that writes alone has its thread take the driver's turn.</summary>
public sealed class LoneWriterTests : IAsyncLifetime
{
    private const int PutsMax = 10_000; // Now and then the driver's thread has not let go of its last turn yet.

    private static readonly byte[] Put = [0x0a, 1, (byte)'k', 0x12, 1, (byte)'v'];
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly MemoryFileSystem _disk = new();
    private RunningMember _running = null!; // Set before each test.
    private volatile bool _hasPoolSynced;

    public async Task InitializeAsync()
    {
        _running = await RunningMember.StartAsync(_disk, new MemberOptions { Name = "default", DataDirectory = "/data", ServesV3 = true });
        _disk.Syncing = () => _hasPoolSynced |= Thread.CurrentThread.IsThreadPoolThread;
    }

    public async Task DisposeAsync() => await _running.DisposeAsync();

    [Fact]
    public async Task Its_writes_are_durable_when_they_are_answered()
    {
        var puts = await WriteAloneAsync();

        await using var restarted = await RunningMember.StartAsync(_disk.Crash(CrashKind.LoseUnsynced, seed: 1), _running.Options);

        Assert.Equal(1 + puts, restarted.Member.V3.Revisions.CurrentRevision);
    }

    [Fact]
    public async Task A_write_that_arrives_during_its_sync_needs_no_tick_to_be_carried_out()
    {
        await WriteAloneAsync();
        Task<ProposalResult>? second = null;
        _disk.Syncing = () => second ??= PutAsync();

        await Task.Run(PutAsync);

        Assert.NotNull(second);
        Assert.IsType<ProposalResult.Revised>(await second.WaitAsync(Patience));
    }

    [Fact]
    public async Task A_disk_that_fails_in_its_turn_ends_the_member()
    {
        await WriteAloneAsync();
        _disk.FailAt(operation: 1, DiskError.InputOutput, keepFailing: true);

        Assert.Equal(ProposalResult.Stopped, await Task.Run(PutAsync));
        await Assert.ThrowsAsync<DiskFailedException>(() => _running.Member.Completion.WaitAsync(Patience));
    }

    [Fact]
    public async Task A_thread_outside_the_pool_never_waits_for_the_disk()
    {
        await WriteAloneAsync();
        string? syncing = null;
        _disk.Syncing = () => syncing = Thread.CurrentThread.Name;

        await Task.Factory.StartNew(PutAsync, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default).Unwrap();

        Assert.Equal("netcd driver", syncing);
    }

    /// <returns>How many puts it took until the client's thread synced one.</returns>
    private async Task<int> WriteAloneAsync()
    {
        var puts = 0;
        for (; puts < PutsMax && !_hasPoolSynced; puts++)
        {
            Assert.IsType<ProposalResult.Revised>(await Task.Run(PutAsync));
            await _running.Member.TurnAsync();
        }

        Assert.Equal(Environment.ProcessorCount > 1, _hasPoolSynced);
        return puts;
    }

    private Task<ProposalResult> PutAsync() => _running.Member.Proposals
        .ProposeRequestAsync(RequestField.Put, Put, bytesMax: 1000, isBriefAfter: true, CancellationToken.None).AsTask();
}
