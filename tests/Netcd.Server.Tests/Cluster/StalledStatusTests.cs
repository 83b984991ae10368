using Netcd.TestKit.Files;

namespace Netcd.Server.Tests.Cluster;

public sealed class StalledStatusTests
{
    [Fact]
    public async Task A_member_with_a_stalled_disk_reports_what_it_last_knew()
    {
        var disk = new MemoryFileSystem();
        await using var running = await RunningMember.StartAsync(disk);
        var member = running.Member;
        var (stalled, resumed) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        await running.PutAsync("/a", "1");
        var before = await member.ReadStatusAsync();
        disk.Syncing = () =>
        {
            stalled.TrySetResult();
            resumed.Task.Wait();
        };
        var put = running.PutAsync("/a", "2");
        try
        {
            await stalled.Task;
            var read = member.ReadStatusAsync();
            running.Clock.Advance(TimeSpan.FromSeconds(1));

            var status = await read.WaitAsync(TimeSpan.FromMinutes(1));

            Assert.Equal((member.Id, before.Term, 1), (status.Leader, status.Term, status.ReachableVoterCount));
            Assert.Equal(before.Members[0] with { Match = null, Lag = null }, Assert.Single(status.Members));
        }
        finally
        {
            resumed.SetResult();
        }

        await put;
        Assert.NotNull((await member.ReadStatusAsync()).Members[0].Match);
    }
}
