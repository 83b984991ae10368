using System.Runtime.CompilerServices;
using Google.Protobuf;
using Netcd.Api.V3.Responses;
using Netcd.Api.V3.Messages;
using Netcd.Mvcc;
using Netcd.Server.Scheduling;
using Netcd.Wire;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Implements the Lease service: grants, renews, revokes and lists leases. Thread-safe.</summary>
internal sealed class LeaseCalls(Member member, ResponseHeaders headers, RaftRequests raft, V3Quota quota)
{
    public async ValueTask<IMessage> GrantAsync(LeaseGrantRequest request, V3Call call)
    {
        if (request.ID == 0)
        {
            // Choose the ID before proposing. Otherwise each member would choose a different one.
            request = new LeaseGrantRequest { ID = Random.Shared.NextInt64(1, long.MaxValue), TTL = request.TTL };
        }

        using var space = await quota.ReserveLeaseAsync(call.CancellationToken);
        var granted = await raft.ProposeAsync<V3Result.Granted>(EntryKind.LeaseGrant, request, call);
        return new LeaseGrantResponse
        {
            Header = headers.At(granted.Revision),
            ID = granted.Lease.Id,
            TTL = granted.Lease.TtlSeconds,
        };
    }

    public async ValueTask<IMessage> RevokeAsync(LeaseRevokeRequest request, V3Call call)
    {
        var done = await raft.ProposeAsync<V3Result.Done>(EntryKind.LeaseRevoke, request, call);
        return new LeaseRevokeResponse { Header = headers.At(done.Revision) };
    }

    /// <summary>Renews a lease for each request of the stream.</summary>
    public async Task KeepAliveAsync(V3Call call)
    {
        await foreach (var (lease, result) in member.V3.LeaseTimes.RenewAllAsync(ReadLeasesAsync(call), call.CancellationToken))
        {
            var time = result ?? throw RpcErrors.NoLeader();
            var ttl = time.IsNotFound ? 0 : time.SecondsLeft; // A missing lease is not an error.
            await call.SendAndFlushAsync(new LeaseKeepAliveResponse { Header = headers.AtCurrentRevision(), ID = lease, TTL = ttl });
        }

        static async IAsyncEnumerable<long> ReadLeasesAsync(V3Call call, [EnumeratorCancellation] CancellationToken stop = default)
        {
            await foreach (var request in call.ReadAllAsync<LeaseKeepAliveRequest>(stop))
            {
                yield return request.ID;
            }
        }
    }

    /// <summary>Returns a lease's remaining TTL. A lease that does not exist yields a TTL of -1, not an error.</summary>
    public async ValueTask<IMessage> TimeToLiveAsync(LeaseTimeToLiveRequest request, V3Call call)
    {
        var time = await member.V3.LeaseTimes.ReadAsync(request.ID, request.Keys, call.CancellationToken) ?? throw RpcErrors.NoLeader();
        await LongWork.ForResponse(time.Keys.Count, bytes: 0);
        var response = new LeaseTimeToLiveResponse
        {
            Header = headers.AtCurrentRevision(),
            ID = request.ID,
            TTL = time.SecondsLeft,
            GrantedTTL = time.GrantedSeconds,
        };
        response.Keys.AddRange(time.Keys.Select(static key => ByteString.CopyFrom(key.Span)));
        return response;
    }

    public async ValueTask<IMessage> ListAsync(LeaseLeasesRequest request, V3Call call)
    {
        await raft.WaitForReadIndexAsync(call);
        await LongWork.ForResponse(member.V3.Revisions.Leases.Count, bytes: 0);
        call.CancellationToken.ThrowIfCancellationRequested();
        var response = new LeaseLeasesResponse { Header = headers.AtCurrentRevision() };
        var leases = member.V3.LeaseClocks.IsRunning
            ? member.V3.LeaseClocks.List()
            : member.V3.Revisions.Leases.List().Select(static lease => lease.Id);
        response.Leases.AddRange(leases.Select(static id => new LeaseStatus { ID = id }));
        return response;
    }
}
