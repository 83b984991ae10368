using Netcd.Server.Options;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Backup;

/// <summary>Tests what the continuous backup has after the clean stop of a leader.</summary>
public sealed class BackupAtStopTests : IDisposable
{
    private const string Warning = "the backup lacks its last writes";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData(0)]
    [InlineData(3)] // Longer than a member waits for an object store when no write is missing.
    public async Task A_leader_that_hands_over_uploads_its_last_write_itself(int uploadSeconds)
    {
        await using var run = await StartAsync();
        var leader = await run.Cluster.LeaderAsync();
        await run.PutAsync("last", "1");
        var state = await run.DescribeAsync();
        run.BeforeCreate = _ => TestLoop.Block(Task.Delay(TimeSpan.FromSeconds(uploadSeconds), run.Cluster.Clock));

        await run.Cluster.TickUntilStoppedAsync(leader);

        run.BeforeCreate = null;
        Assert.NotEqual(leader.Id, leader.Progress.Leader);
        Assert.Equal(state, run.Restore(new(), run.ReadSpans()));
        Assert.Equal(0, run.Log.Count(Warning));
    }

    [Fact]
    public async Task A_leader_whose_upload_hangs_exits_after_nine_seconds_with_a_warning()
    {
        await using var run = await StartAsync();
        var leader = await run.Cluster.LeaderAsync();
        var hang = new TaskCompletionSource();
        run.BeforeCreate = _ => TestLoop.Block(hang.Task);
        await run.PutAsync("last", "1");
        var start = run.Cluster.Clock.GetUtcNow();

        await run.Cluster.TickUntilStoppedAsync(leader);

        var (took, warnings) = (run.Cluster.Clock.GetUtcNow() - start, run.Log.Count(Warning));
        hang.SetResult();
        Assert.InRange(took.TotalSeconds, 9, 10);
        Assert.Equal(1, warnings);
    }

    /// <summary>Returns just after an upload, so that the next write stays in memory for two seconds.</summary>
    private async Task<ArchivedCluster> StartAsync()
    {
        var run = await ArchivedCluster.StartAsync(
            new ArchiveOptions(_directory.Child("backup")),
            static options => options with { Archive = options.Archive! with { UploadInterval = TimeSpan.FromSeconds(2) } },
            "a", "b", "c");
        await run.PutAsync("first", "1");
        await run.WaitForArchiveAsync();
        return run;
    }
}
