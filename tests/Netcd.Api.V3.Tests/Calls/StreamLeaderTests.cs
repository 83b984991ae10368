using Netcd.Api.V3.Calls;
using Netcd.Raft;
using Netcd.Simulation.Clients.V3;

namespace Netcd.Api.V3.Tests.Calls;

/// <summary>Tests streams that require a leader and open while there is none.</summary>
public sealed class StreamLeaderTests : ContenderTestBase
{
    [Fact]
    public async Task A_stream_is_refused_only_if_no_leader_appears_soon()
    {
        var api = new V3Handlers(Follower, InProcessV3Api.Options, writeAudit: static _ => { }, static (_, _, _) => { });
        Cluster.Network.Isolate(Follower.Id);
        await Cluster.TickUntilAsync(() => Follower.Progress.Leader == MemberId.None, "the leader is lost");

        Assert.Equal("Unavailable etcdserver: no leader", await Cluster.TickUntilDoneAsync(ErrorOfAsync(OpenAsync())));

        var opened = OpenAsync();
        Cluster.Network.Reconnect(Follower.Id);
        await Cluster.TickUntilAsync(() => opened.IsCompleted, "the stream has ended");
        await opened;

        Task OpenAsync() => api.Dispatcher.RunAsync(new V3Call(
            api.Methods.Find("/etcdserverpb.Lease/LeaseKeepAlive")!,
            new CallMetadata { RequiresLeader = true, ReadCredentials = static () => Array.Empty<byte>() },
            new InMemoryTransport([], Task.FromResult),
            CancellationToken.None)).AsTask();
    }
}
