using System.Text;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Server.Options;
using Netcd.Server.Proposals;
using Netcd.Server.Tests.Cluster;
using Netcd.TestKit.Files;
using Netcd.Wire;

namespace Netcd.Server.Tests.Snapshots;

/// <summary>How far <c>member/snap/db</c> lags behind the log, and what it costs to keep it close.</summary>
public sealed class CheckpointTests
{
    private const string Db = "/data/member/snap/db";

    private static readonly MemberOptions Options = new() { Name = "default", DataDirectory = "/data", ServesV3 = true };

    private readonly MemoryFileSystem _files = new();

    [Fact]
    public async Task A_clean_stop_leaves_every_key_in_the_file()
    {
        await using (var running = await RunningMember.StartAsync(_files, Options))
        {
            await PutAsync(running, "a", "1");
            await PutAsync(running, "b", "2");
            Assert.Equal(0, CountRevisions());
        }

        Assert.Equal(2, CountRevisions());
    }

    [Theory]
    [InlineData(1, 10)]
    [InlineData(5_000_000, 15)]
    public async Task A_write_reaches_the_file_after_ten_seconds_and_one_more_per_megabyte(int valueBytes, int seconds)
    {
        await using var running = await RunningMember.StartAsync(_files, Options);
        await PutAsync(running, "a", new string('x', valueBytes));

        await PassAsync(running, seconds - 1);
        Assert.Equal(0, CountRevisions());
        await PassAsync(running, seconds: 3);
        Assert.Equal(1, CountRevisions());
    }

    [Fact]
    public async Task Without_v3_writes_the_file_is_not_rewritten()
    {
        await using var running = await RunningMember.StartAsync(_files, Options);
        await PutAsync(running, "a", "1");
        await PassAsync(running, seconds: 12);
        var written = _files.ReadAll(Db);

        await running.PutAsync("/v2", "1");
        await PassAsync(running, seconds: 30);
        await running.RestartAsync();
        await PassAsync(running, seconds: 30);

        Assert.Equal(written, _files.ReadAll(Db));
    }

    [Fact]
    public async Task A_failed_checkpoint_is_logged_and_retried()
    {
        await using var running = await RunningMember.StartAsync(_files, Options);
        await PutAsync(running, "a", "1");
        _files.IsFull = true;
        await PassAsync(running, seconds: 12);
        Assert.Equal((1, 0), (running.Log.Count($"could not update {Db}"), CountRevisions()));

        _files.IsFull = false;
        await PassAsync(running, seconds: 12);

        Assert.Equal(1, CountRevisions());
    }

    [Fact]
    public async Task A_forced_start_after_a_power_failure_keeps_the_log_up_to_the_checkpoint()
    {
        await using var running = await RunningMember.StartAsync(_files, Options);
        await PutAsync(running, "a", "1");
        await PassAsync(running, seconds: 12);

        await using var forced = await RunningMember.StartAsync(
            _files.Crash(CrashKind.LoseUnsynced, seed: 1), Options with { ForceNewCluster = true });
        await PutAsync(forced, "b", "2");

        Assert.False(forced.Log.Has("discarding"), forced.Log.All);
        Assert.Equal(3, forced.Member.V3.Store.CurrentRevision);
    }

    [Fact]
    public async Task A_file_that_is_ahead_of_the_log_is_refused()
    {
        var other = new MemoryFileSystem();
        await using (var busy = await RunningMember.StartAsync(other, Options))
        {
            for (var i = 0; i < 10; i++)
            {
                await PutAsync(busy, "a", "1");
            }
        }

        await (await RunningMember.StartAsync(_files, Options)).DisposeAsync();
        _files.WriteAll(Db, other.ReadAll(Db));

        var refused = await Assert.ThrowsAsync<DataDirectoryException>(() => RunningMember.StartAsync(_files, Options));

        Assert.Equal(Db, refused.Path);
        Assert.StartsWith("is ahead of the log", refused.Problem, StringComparison.Ordinal);
        Assert.Equal(other.ReadAll(Db), _files.ReadAll(Db));
    }

    [Fact]
    public async Task An_index_that_is_ahead_without_any_data_skips_no_write()
    {
        await (await RunningMember.StartAsync(_files, Options)).DisposeAsync();
        BackendCheckpoint.Write(_files, Db, buckets: [], consistentIndex: 1000);

        await using var running = await RunningMember.StartAsync(_files, Options);
        await PutAsync(running, "a", "1");

        Assert.Equal(2, running.Member.V3.Store.CurrentRevision);
    }

    private static async Task PutAsync(RunningMember running, string key, string value) => Assert.IsType<ProposalResult.V3Applied>(
        await running.Member.Proposals.ProposeRequestAsync(
            EntryKind.Put, V3ReplicationTests.Put(key, value), Encoding.UTF8.GetByteCount(value) + 1000, CancellationToken.None));

    /// <summary>Advances the clock by seconds, and waits for what each of them starts.</summary>
    private static async Task PassAsync(RunningMember running, int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            running.Clock.Advance(TimeSpan.FromSeconds(1));
            await running.Member.DrainInboxAsync();
            do
            {
                await running.Member.DrainInboxAsync(); // The first call may have run in the same iteration as the tick.
            }
            while (running.Member.IsSavingSnapshot);
        }
    }

    private int CountRevisions()
    {
        var count = 0;
        BackendCheckpoint.Read(_files, Db, ["key"], (_, _, _) => count++);
        return count;
    }
}
