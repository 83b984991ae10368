using Google.Protobuf;
using Netcd.Api.V3.Calls;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Netcd.Mvcc;
using RangeRequest = Netcd.Mvcc.Requests.RangeRequest;
using SortTarget = Netcd.Mvcc.Requests.SortTarget;

namespace Netcd.Api.V3.Concurrency;

/// <summary>The handlers of the Election service. Thread-safe.</summary>
internal sealed class ElectionCalls(
    ResponseHeaders headers, RaftRequests raft, KvCalls keys, ContenderKeys contenders, ContenderQueues queues, V3Options options)
{
    public async ValueTask<IMessage> CampaignAsync(CampaignRequest request, V3Call call)
    {
        var won = await contenders.AcquireAsync(request.Name, request.Lease, request.Value, call) ?? throw RpcErrors.NotElectionLeader();
        return new CampaignResponse
        {
            Header = headers.At(won.QueuedRevision),
            Leader = new LeaderKey { Name = request.Name, Key = won.Contender.Key, Rev = won.Contender.CreateRevision, Lease = won.Lease },
        };
    }

    public async ValueTask<IMessage> ProclaimAsync(ProclaimRequest request, V3Call call)
    {
        var leader = ContenderOf(request.Leader);
        var put = await contenders.ReplaceAsync(leader, request.Value, await contenders.EnsureLeaseAsync(request.Leader.Lease, call), call);
        return put.Succeeded ? new ProclaimResponse { Header = headers.At(put.Revision) } : throw RpcErrors.NotElectionLeader();
    }

    public async ValueTask<IMessage> ResignAsync(ResignRequest request, V3Call call) =>
        new ResignResponse { Header = headers.At((await contenders.DeleteAsync(ContenderOf(request.Leader), call)).Revision) };

    public async ValueTask<IMessage> LeaderAsync(LeaderRequest request, V3Call call)
    {
        var first = new RangeRequest(Contender.RangeOf(request.Name))
        {
            Target = SortTarget.CreateRevision,
            Limit = 1,
        };
        return await keys.RangeAsync(first, call) is V3Result.Found { Keys: [var leader] } found
            ? new LeaderResponse { Header = headers.At(found.Revision), Kv = await ContenderKeys.ReadAsync(leader, call.Threads) }
            : throw RpcErrors.NoElectionLeader();
    }

    /// <summary>Sends the leader's key now and at each change, until the client disconnects or loses the permission.</summary>
    public async Task ObserveAsync(V3Call call)
    {
        var name = ((LeaderRequest)call.Request!).Name; // The dispatcher has received it.
        await raft.WaitForReadIndexAsync(call);
        await contenders.RequireReadAsync(name, skipsRecheck: true, call);
        var observer = new ElectionObserver(options.WatchQueueBytesMax, call.Threads);
        using var subscription = queues.Subscribe(name, observer);
        while (true)
        {
            var changed = observer.Changed;
            observer.TryTake(out var response);
            await contenders.RequireReadAsync(name, skipsRecheck: true, call); // After the take: the value may be newer than a revocation.
            await (response is null ? changed.WaitAsync(call.CancellationToken) : call.SendAndFlushAsync(response));
        }
    }

    private static Contender ContenderOf(LeaderKey? leader) =>
        leader is null ? throw RpcErrors.LeaderKeyMissing() : new Contender(leader.Key, leader.Rev);
}
