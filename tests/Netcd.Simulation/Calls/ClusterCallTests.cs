using Google.Protobuf;
using Grpc.Core;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Api.V3;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Raft;
using Netcd.Server.Auth;
using Netcd.Server.Tests.Cluster;
using Member = Netcd.Server.Member;

namespace Netcd.Simulation.Calls;

/// <summary>Calls of the v3 API in states of a cluster that real processes reach only by chance, or after a long wait.</summary>
public sealed class ClusterCallTests : IAsyncLifetime
{
    private RunningCluster _cluster = null!; // Founded before each test.
    private Member _leader = null!;
    private Member[] _followers = [];

    public async Task InitializeAsync()
    {
        _cluster = await RunningCluster.FoundAsync(static options => options with { ServesV3 = true }, "a", "b", "c");
        _cluster.Network.Status = """{"v3Revision":1}"""u8.ToArray();
        _leader = await _cluster.LeaderAsync();
        _followers = [.. _cluster.Members.Where(member => member != _leader)];
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Fact]
    public async Task Only_the_leader_hands_over()
    {
        var request = new MoveLeaderRequest { TargetID = _followers[0].Id.Value };

        Assert.Equal("FailedPrecondition etcdserver: not leader", await MoveAsync(_followers[1]));
        Assert.Equal("OK", await MoveAsync(_leader));
        Assert.Same(_followers[0], _cluster.FindLeader());

        Task<string> MoveAsync(Member asked) => AnswerAsync(CallsOf(asked).Maintenance.MoveLeaderAsync(request, CancellationToken.None).AsTask());
    }

    [Fact]
    public async Task A_removal_that_would_cost_the_quorum_is_refused()
    {
        await _cluster.StopAsync(_followers[0].Statistics.Self.Name);
        await _cluster.TickAsync(count: 1);
        var request = new MemberRemoveRequest { ID = _followers[1].Id.Value };

        Assert.Equal(
            "Unavailable etcdserver: unhealthy cluster",
            await AnswerAsync(CallsOf(_leader).Cluster.RemoveAsync(request, CancellationToken.None).AsTask()));
    }

    [Fact]
    public async Task A_learner_serves_only_its_status_and_serializable_ranges()
    {
        var added = await _cluster.WhileTimePassesAsync(CallsOf(_leader).Cluster.AddAsync(
            new MemberAddRequest { PeerURLs = { RunningCluster.UrlOf("d") }, IsLearner = true }, CancellationToken.None).AsTask());
        await _cluster.SettleAsync();
        _cluster.Network.Loses = message => message.From == _followers[0].Id || message.From == _followers[1].Id; // No quorum promotes it.
        var learner = await _cluster.StartAsync("d", static options => options with
        {
            JoinsExisting = true,
            InitialCluster = [.. ((string[])["a", "b", "c", "d"]).Select(RunningCluster.FounderOf)],
        });
        await _cluster.TickUntilAsync(() => learner.IsLearner, "the new member to know that it is a learner");

        Assert.Equal(new MemberId(added.Member.ID), learner.Id);
        Assert.Equal("OK", await AnswerAsync(AdmitAsync(learner, new StatusRequest())));
        Assert.Equal("OK", await AnswerAsync(AdmitAsync(learner, new RangeRequest { Serializable = true })));
        foreach (var request in (IMessage?[])[new RangeRequest(), new PutRequest(), new MemberListRequest(), null]) // The last is a stream.
        {
            Assert.Equal("Unavailable etcdserver: rpc not supported for learner", await AnswerAsync(AdmitAsync(learner, request)));
        }
    }

    [Fact]
    public async Task A_member_that_lags_learns_that_authentication_is_on_before_it_admits_a_change()
    {
        var auth = new AuthChanges(_leader.Proposals, _leader.AuthRecords, NullLogger.Instance);
        await auth.CreateUserAsync(new AuthUser { Name = "root" }, "p"u8.ToArray());
        var lagging = _followers[0];
        _cluster.Network.Isolate(lagging.Id);
        await auth.EnableAsync();
        await _cluster.SettleAsync();
        Assert.Equal((true, false), (_leader.AuthRecords.IsEnabled, lagging.AuthRecords.IsEnabled));
        _cluster.Network.Rejoin(lagging.Id);

        Assert.Equal("PermissionDenied etcdserver: permission denied", await AnswerAsync(AdmitAsync(lagging, new MemberRemoveRequest())));
    }

    private static ApiCalls CallsOf(Member member) => new(member, new V3Options(), writeAudit: null, static (_, _, _) => { });

    /// <summary>Has a call without credentials pass the rules for all calls, and does not carry it out.</summary>
    private static Task AdmitAsync(Member member, IMessage? request) => CallsOf(member).Rules.RunAsync(
        member.V3.CallCounts.Of("/etcdserverpb.KV/Range", "unary"),
        new CallOrigin { ReadCredentials = static () => [] },
        request,
        static () => Task.CompletedTask);

    private async Task<string> AnswerAsync(Task call)
    {
        await _cluster.TickUntilAsync(() => call.IsCompleted, "an answer");
        try
        {
            await call;
            return "OK";
        }
        catch (RpcException refused)
        {
            return $"{refused.StatusCode} {refused.Status.Detail}";
        }
    }
}
