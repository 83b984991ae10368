using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Api.V3.Messages;
using Netcd.Raft;
using Netcd.Server.Admission;
using Netcd.Server.Tests.Cluster;
using Netcd.Server.V2.Auth;
using Netcd.Simulation.Clients.V3;
using Netcd.TestKit.Network;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Tests.Calls;

/// <summary>Tests v3 calls in cluster states that real processes reach only rarely or after a long wait.</summary>
public sealed class ClusterCallTests : IAsyncLifetime
{
    private RunningCluster _cluster = null!; // Bootstrapped before each test.
    private Member _leader = null!;
    private Member[] _followers = [];

    public async ValueTask InitializeAsync()
    {
        _cluster = await RunningCluster.BootstrapAsync(static options => options with { ServesV3 = true }, "a", "b", "c");
        _cluster.Network.Status = MemoryNetwork.NetcdStatus;
        _leader = await _cluster.LeaderAsync();
        _followers = [.. _cluster.Members.Where(member => member != _leader)];
    }

    public async ValueTask DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task A_linearizable_member_list_needs_a_quorum()
    {
        _cluster.Network.Isolate(_followers[0].Id);

        Assert.Equal("OK", await StatusOfAsync(CallAsync(_followers[0], new MemberListRequest())));
        Assert.Equal("OK", await StatusOfAsync(CallAsync(_leader, new MemberListRequest { Linearizable = true })));
        Assert.StartsWith(
            "Unavailable ", await StatusOfAsync(CallAsync(_followers[0], new MemberListRequest { Linearizable = true })),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_the_leader_can_transfer_leadership()
    {
        var request = new MoveLeaderRequest { TargetID = _followers[0].Id.Value };

        Assert.Equal("FailedPrecondition etcdserver: not leader", await MoveAsync(_followers[1]));
        Assert.Equal("OK", await MoveAsync(_leader));
        Assert.Same(_followers[0], _cluster.FindLeader());

        Task<string> MoveAsync(Member target) => StatusOfAsync(CallAsync(target, request));
    }

    [Fact]
    public async Task A_removal_that_would_break_the_quorum_is_rejected()
    {
        await _cluster.StopAsync(_followers[0].Statistics.Self.Name);
        await _cluster.TickAsync(count: 1);
        var request = new MemberRemoveRequest { ID = _followers[1].Id.Value };

        Assert.Equal(
            "Unavailable etcdserver: unhealthy cluster",
            await StatusOfAsync(CallAsync(_leader, request)));
    }

    [Fact]
    public async Task A_learner_serves_no_write_but_its_status_snapshots_and_serializable_ranges()
    {
        var added = await _cluster.TickUntilDoneAsync(new InProcessV3Api(_leader).CallAsync<MemberAddResponse>(
            new MemberAddRequest { PeerURLs = { RunningCluster.UrlOf("d") }, IsLearner = true }, CancellationToken.None));
        await _cluster.SettleAsync();
        // Without a quorum it cannot be promoted.
        _cluster.Network.ShouldDrop = message => message.From == _followers[0].Id || message.From == _followers[1].Id;
        var learner = await _cluster.StartAsync("d", static options => options with
        {
            JoinsExisting = true,
            InitialCluster = [.. ((string[])["a", "b", "c", "d"]).Select(RunningCluster.InitialMemberOf)],
        });
        await _cluster.TickUntilAsync(() => learner.IsLearner, "the new member to know that it is a learner");

        Assert.Equal(new MemberId(added.Member.ID), learner.Id);
        Assert.Equal("OK", await StatusOfAsync(CallAsync(learner, new StatusRequest())));
        Assert.Equal("OK", await StatusOfAsync(CallAsync(learner, new SnapshotRequest())));
        Assert.Equal("OK", await StatusOfAsync(CallAsync(learner, new DefragmentRequest())));
        Assert.Equal(
            "OK", await StatusOfAsync(CallAsync(learner, new RangeRequest { Key = ByteString.CopyFromUtf8("k"), Serializable = true })));
        foreach (var request in (IMessage[])[new RangeRequest(), new PutRequest(), new MemberListRequest(), new WatchRequest()])
        {
            Assert.Equal("Unavailable etcdserver: rpc not supported for learner", await StatusOfAsync(CallAsync(learner, request)));
        }
    }

    [Fact]
    public async Task A_lagging_member_learns_that_authentication_is_enabled_before_it_admits_a_change()
    {
        var auth = new V2AuthAdmin(_leader.Proposals, _leader.V2AuthRecords, _leader.Threads, NullLogger.Instance);
        await auth.CreateUserAsync(new UserAccount { Name = "root" }, "p"u8.ToArray());
        var lagging = _followers[0];
        _cluster.Network.Isolate(lagging.Id);
        await auth.EnableAsync();
        await _cluster.SettleAsync();
        Assert.Equal((true, false), (_leader.V2AuthRecords.IsEnabled, lagging.V2AuthRecords.IsEnabled));
        _cluster.Network.Reconnect(lagging.Id);

        Assert.Equal("PermissionDenied etcdserver: permission denied", await StatusOfAsync(CallAsync(lagging, new MemberRemoveRequest())));
    }

    [Fact]
    public async Task An_added_member_is_reported_as_a_voter_and_is_ready_once_it_is_one()
    {
        var added = await _cluster.TickUntilDoneAsync(
            CallAsync(_leader, new MemberAddRequest { PeerURLs = { RunningCluster.UrlOf("d") } }));
        var joined = await _cluster.StartAsync("d", static options => options with
        {
            JoinsExisting = true,
            InitialCluster = [.. ((string[])["a", "b", "c", "d"]).Select(RunningCluster.InitialMemberOf)],
        });
        await _cluster.TickUntilAsync(() => joined.IsLearner, "the new member to know that it is a learner");

        await StatusOfAsync(joined.Learners.WaitForOwnAsync(joined.Completion));

        Assert.Equal((false, false), (((MemberAddResponse)added).Member.IsLearner, joined.IsLearner));
    }

    private static Task<IMessage> CallAsync(Member member, IMessage request) =>
        new InProcessV3Api(member).CallAsync<IMessage>(request, CancellationToken.None);

    private async Task<string> StatusOfAsync(Task call)
    {
        await _cluster.TickUntilAsync(() => call.IsCompleted, "a response");
        try
        {
            await call;
            return "OK";
        }
        catch (RpcException error)
        {
            return $"{error.StatusCode} {error.Status.Detail}";
        }
    }
}
