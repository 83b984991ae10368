using System.Threading.Channels;
using Netcd.Api.V3.Calls;
using Netcd.Raft;
using Netcd.Server.Tests;
using Netcd.Simulation.Clients.V3;
using Netcd.TestKit.Files;

namespace Netcd.Api.V3.Tests.Calls;

/// <summary>Tests streams on a member that has lost touch with its cluster.</summary>
public sealed class StreamLeaderTests : ContenderTestBase
{
    [Theory]
    [InlineData(true, "Unavailable etcdserver: no leader")]
    [InlineData(false, "Unavailable etcdserver: the disk of this member does not respond; use another member")]
    public async Task A_watch_ends_when_the_disk_of_its_member_hangs(bool requiresLeader, string error)
    {
        var api = new V3Handlers(Follower, InProcessV3Api.Options, writeAudit: static _ => { }, static (_, _, _) => { });
        await Cluster.SettleAsync();
        var watch = OpenAsync();
        using var stall = new SyncStall(Cluster.DiskOf(Follower.Statistics.Self.Name));
        await Leader.Proposals.ProposeAsync(RunningMember.Put("/a", "1"), CancellationToken.None);

        while (!Follower.Disk.IsStalled)
        {
            Cluster.Clock.Advance(TimeSpan.FromMilliseconds(100));
            foreach (var member in Cluster.Members)
            {
                await member.ReadStatusAsync();
            }
        }

        Assert.Equal(error, await ErrorOfAsync(watch));
        Assert.Equal(error, await ErrorOfAsync(OpenAsync()));

        Task OpenAsync() => api.Dispatcher.RunAsync(new V3Call(
            api.Methods.Find("/etcdserverpb.Watch/Watch")!,
            new CallMetadata { RequiresLeader = requiresLeader, ReadCredentials = static () => Array.Empty<byte>() },
            new InMemoryTransport(Channel.CreateUnbounded<byte[]>().Reader, Task.FromResult),
            CancellationToken.None)).AsTask();
    }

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
