using Google.Protobuf;
using Netcd.Api.V3.Messages;
using Netcd.Raft.Messages;

namespace Netcd.Api.V3.Tests.Guarantees;

/// <summary>A call at a follower is lost on its way to the leader, and the leadership then moves.</summary>
public sealed class ElectionGuaranteeTests : GuaranteeTestBase
{
    [Theory]
    [InlineData("put", false)]
    [InlineData("put", true)]
    [InlineData("lock", false)]
    [InlineData("lock", true)]
    [InlineData("campaign", false)]
    [InlineData("campaign", true)]
    public async Task A_lost_write_is_applied_once_unless_its_caller_has_left(string kind, bool leaves)
    {
        var (leader, follower) = (Leader, Follower);
        var revision = follower.V3.Store.CurrentRevision;
        IMessage request = kind switch
        {
            "put" => new PutRequest { Key = Text("k") },
            "lock" => new LockRequest { Name = Text("n"), Lease = 1 },
            _ => new CampaignRequest { Name = Text("n"), Lease = 1 },
        };
        var lost = 0;
        Cluster.Network.ShouldDrop = message => message.Type == MessageType.Propose && ++lost > 0;
        using var stop = new CancellationTokenSource();
        var call = BeginAsync(follower, request, stop: stop.Token);
        await Cluster.TickUntilAsync(() => lost > 0, "the proposal");
        Cluster.Network.ShouldDrop = static _ => false;
        if (leaves)
        {
            stop.Cancel();
        }

        Assert.True(await Cluster.TickUntilDoneAsync(leader.TransferLeadershipAsync(follower.Id)));

        var reply = await Cluster.TickUntilDoneAsync(call);
        await Cluster.TickAsync(count: 5);
        var writes = follower.V3.Store.CurrentRevision - revision;
        Holds(guarantee: 36, (reply.Error is null, writes) == (!leaves, leaves ? 0 : 1), $"{request} gets {reply}, and {writes} writes");
    }
}
