using Google.Protobuf;
using Netcd.Api.V3.Messages;

namespace Netcd.Api.V3.Tests.Guarantees;

/// <summary>Three leases contend for one name, each with any number of calls at any members.</summary>
public sealed class LockGuaranteeTests : GuaranteeTestBase
{
    private static readonly ByteString Name = Text("n");

    private readonly List<(int Lease, Task<Reply> Reply, CancellationTokenSource Stop)> _calls = [];
    private readonly List<KeyValue> _leaders = [];
    private LeaderKey? _holder;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_name_has_one_holder_and_a_call_fails_only_with_its_lease(bool isElection)
    {
        using var stop = new CancellationTokenSource();
        var observing = BeginAsync(Follower, new LeaderRequest { Name = Name }, "Observe", stop: stop.Token);
        await Cluster.TickAsync(count: 1);
        for (var step = 0; step < Steps(200); step++)
        {
            var lease = 1 + Random.Below(3);
            await (Random.Below(10) switch
            {
                0 or 1 when _calls.Count > 0 => CancelAsync(),
                2 when _holder is { } held => ReleaseAsync(held, isElection),
                3 => RevokeAsync(lease),
                4 when _holder is { } held && isElection => ProclaimAsync(held),
                _ => AcquireAsync(lease, isElection),
            });
            await Cluster.TickAsync(count: 2);
            await CheckHolderAsync();
        }

        await stop.CancelAsync();
        var observed = (await observing).Responses.Select(static response => ((LeaderResponse)response).Kv);
        Holds(
            guarantee: 25, observed.SequenceEqual(_leaders.Distinct()),
            $"an observer misses {string.Join(' ', _leaders.Except(observed))}, and adds {string.Join(' ', observed.Except(_leaders))}");
        while (_calls.Count > 0)
        {
            await CancelAsync();
        }
    }

    [Fact]
    public async Task A_former_holder_fails_its_comparison_at_a_member_that_lags()
    {
        for (var round = 0; round < Steps(20); round++)
        {
            var held = (await SendAsync(Follower, new CampaignRequest { Name = Name, Lease = 1 })).As<CampaignResponse>().Leader;
            var isOwner = new Compare { Key = held.Key, Target = Compare.Types.CompareTarget.Create, CreateRevision = held.Rev };
            var txn = new TxnRequest { Compare = { isOwner }, Success = { DrawBranch() }, Failure = { DrawBranch() } };
            Holds(guarantee: 23, (await RequireAsync<TxnResponse>(txn)).Succeeded, $"{txn} fails for the holder");
            Cluster.Network.ShouldDrop = message => message.To == Follower.Id && message.Type == Raft.Messages.MessageType.Append;
            await SendAsync(Leader, new ResignRequest { Leader = held });

            var comparing = BeginAsync(Follower, txn);
            await Cluster.SettleAsync();
            Cluster.Network.ShouldDrop = static _ => false;

            var reply = await Cluster.TickUntilDoneAsync(comparing);
            Holds(guarantee: 23, !reply.As<TxnResponse>().Succeeded, $"{txn} succeeds for a former holder");
        }

        RequestOp[] DrawBranch() => Random.Below(6) switch
        {
            0 => [new() { RequestRange = new() { Key = Draw.NextKey() } }],
            1 => [new() { RequestPut = new() { Key = Draw.NextKey() } }],
            _ => [],
        };
    }

    [Fact]
    public async Task The_calls_of_a_waiter_fail_when_a_client_deletes_its_key()
    {
        await RequireAsync<LockResponse>(new LockRequest { Name = Name, Lease = 1 });
        await AcquireAsync(lease: 2, isElection: false);
        await AcquireAsync(lease: 2, isElection: false);
        await Cluster.TickAsync(count: 2);

        await RequireAsync<IMessage>(new DeleteRangeRequest { Key = Text("n/2") });

        foreach (var call in _calls)
        {
            Assert.NotNull((await Cluster.TickUntilDoneAsync(call.Reply)).Error);
        }
    }

    private Task AcquireAsync(int lease, bool isElection)
    {
        var stop = new CancellationTokenSource();
        IMessage request = isElection
            ? new CampaignRequest(Draw.Next<CampaignRequest>()) { Name = Name, Lease = lease }
            : new LockRequest { Name = Name, Lease = lease };
        _calls.Add((lease, BeginAsync(AnyMember(), request, stop: stop.Token), stop));
        return Cluster.SettleAsync();
    }

    private async Task CancelAsync()
    {
        var call = Random.Pick(_calls);
        _calls.Remove(call);
        call.Stop.Cancel(); // CancelAsync would leave the test's loop.
        await Cluster.TickUntilDoneAsync(call.Reply);
    }

    private async Task ReleaseAsync(LeaderKey held, bool isElection)
    {
        _holder = null;
        await RequireAsync<IMessage>(isElection ? new ResignRequest { Leader = held } : new UnlockRequest { Key = held.Key });
    }

    private async Task RevokeAsync(int lease)
    {
        _holder = _holder?.Lease == lease ? null : _holder;
        await RequireAsync<IMessage>(new LeaseRevokeRequest { ID = lease });
        foreach (var call in _calls.FindAll(call => call.Lease == lease))
        {
            _calls.Remove(call);
            Holds(guarantee: 22, (await Cluster.TickUntilDoneAsync(call.Reply)).Error is not null, $"lease {lease} holds after its end");
        }

        await GrantAsync(lease);
    }

    private async Task ProclaimAsync(LeaderKey held)
    {
        var request = new ProclaimRequest(Draw.Next<ProclaimRequest>()) { Leader = held };
        await RequireAsync<IMessage>(request);
        var leader = await RequireAsync<LeaderResponse>(new LeaderRequest { Name = Name });
        Holds(guarantee: 26, leader.Kv.Value == request.Value, $"{request} leaves {leader}");
    }

    private async Task CheckHolderAsync()
    {
        var leader = ((await SendAsync(AnyMember(), new LeaderRequest { Name = Name })).Responses.FirstOrDefault() as LeaderResponse)?.Kv;
        foreach (var call in _calls.FindAll(static call => call.Reply.IsCompleted))
        {
            _calls.Remove(call);
            var reply = await call.Reply;
            Holds(guarantee: 24, reply.Error is null, $"a call with the live lease {call.Lease} gets {reply}");
            Holds(guarantee: 22, (_holder?.Lease ?? call.Lease) == call.Lease, $"{reply} holds beside {_holder}");
            _holder = (reply.Responses[0] as CampaignResponse)?.Leader ?? new() { Key = reply.As<LockResponse>().Key, Lease = call.Lease };
        }

        Holds(guarantee: 22, _holder is not null || _calls.Count == 0, $"{_calls.Count} calls wait, and nobody holds");
        Holds(guarantee: 24, !_calls.Exists(call => call.Lease == _holder?.Lease), $"a call of {_holder} waits for itself");
        Holds(guarantee: 25, leader?.Key == _holder?.Key, $"{leader} leads, and not {_holder}");
        _leaders.AddRange(leader is null ? [] : [leader]);
    }
}
