using System.Text;
using Netcd.Raft;

namespace Netcd.Server.Tests.Cluster;

/// <summary>Work ends with its caller, and callers share what they can.</summary>
public sealed class AbandonedRequestTests
{
    [Fact]
    public async Task A_write_whose_client_left_while_there_was_no_leader_is_not_proposed()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        cluster.Network.Isolate(follower.Id);
        await cluster.TickUntilAsync(() => follower.Progress.Leader == MemberId.None, "it to lose the leader");
        using var left = new CancellationTokenSource();
        var abandoned = follower.Proposals.ProposeAsync(RunningMember.Put("/first", "v"), left.Token).AsTask();

        await left.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => abandoned);
        var retry = follower.Proposals.ProposeAsync(RunningMember.Put("/retry", "v"), CancellationToken.None).AsTask();
        await cluster.TickAsync(count: 1);
        cluster.Network.Reconnect(follower.Id);
        await cluster.TickUntilDoneAsync(retry);

        Assert.Equal((null, "v"), (RunningCluster.Read(follower, "/first"), RunningCluster.Read(follower, "/retry")));
    }

    [Fact]
    public async Task Clients_that_ask_a_follower_for_the_status_share_the_next_request_to_the_leader()
    {
        await using var cluster = await RunningCluster.BootstrapAsync("a", "b", "c");
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Members.First(member => member != leader);
        var resumed = new TaskCompletionSource();
        var requestCount = 0;
        cluster.Network.ServeStatus = async () =>
        {
            var number = Interlocked.Increment(ref requestCount);
            await resumed.Task;
            return Encoding.UTF8.GetBytes($$"""{"term":{{number}}}""");
        };

        var calls = Enumerable.Range(0, 100).Select(_ => follower.FetchLeaderStatusAsync(CancellationToken.None)).ToList();
        resumed.SetResult();

        var responses = await Task.WhenAll(calls);
        Assert.Equal([1, .. Enumerable.Repeat(2UL, 99)], responses.Select(static status => status!.Term));
    }
}
