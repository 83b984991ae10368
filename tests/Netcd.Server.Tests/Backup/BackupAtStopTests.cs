using System.Text;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Server.Backup.Archiving;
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

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    public async Task A_successor_that_has_lost_its_quorum_before_it_could_claim_the_backup_uploads_its_writes(int uploadSeconds)
    {
        await using var run = await StartAsync();
        var first = await run.Cluster.LeaderAsync();
        var successor = run.Cluster.Members.First(member => member != first);
        run.Cluster.Network.ShouldDrop = static message => message.Type == MessageType.HeartbeatResponse; // Its search needs a read index.
        Assert.True(await run.Cluster.TickUntilDoneAsync(first.TransferLeadershipAsync(successor.Id)));
        await run.PutAsync("last", "1");
        var state = await run.DescribeAsync();
        await run.UntilAsync("the search", () => successor.ArchiveStatus?.State == ArchiverState.Searching);
        run.BeforeCreate = _ => TestLoop.Block(Task.Delay(TimeSpan.FromSeconds(uploadSeconds), run.Cluster.Clock));
        foreach (var other in run.Cluster.Members.Where(member => member != successor).ToList())
        {
            await run.Cluster.StopAsync(other.Cluster.Members[other.Id].Name);
        }

        await run.UntilAsync("the successor steps down", () => successor.Progress.Leader == MemberId.None);

        await run.Cluster.TickUntilStoppedAsync(successor);

        run.BeforeCreate = null;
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
        var members = run.Cluster.Members.ToDictionary(member => member.Cluster.Members[member.Id].PeerUrls[0]);
        run.Cluster.Network.ReadStatus = url => Encoding.UTF8.GetBytes(
            $$"""{"v3Revision":1,"historyId":"0-0","answeredBy":"{{members[url].Id}}","backup":"{{members[url].BackupAnnouncement}}"}""");
        await run.UntilAsync("all know the timeline", () => members.Values.All(member => member.BackupAnnouncement is not ""));
        await run.PutAsync("first", "1");
        await run.WaitForArchiveAsync();
        return run;
    }
}
