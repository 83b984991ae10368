using System.Runtime.CompilerServices;
using Google.Protobuf;
using Netcd.Api.V3.Auth;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Netcd.Mvcc;
using Netcd.Mvcc.Auth;
using Netcd.Server.Scheduling;
using Netcd.Wire;
using KeyRange = Netcd.Mvcc.Requests.KeyRange;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Implements the Lease service: grants, renews, revokes and lists leases. Thread-safe.</summary>
internal sealed class LeaseCalls(Member member, ResponseHeaders headers, RaftRequests raft, CallAuthorizer authorizer)
{
    public async ValueTask<IMessage> GrantAsync(LeaseGrantRequest request, V3Call call)
    {
        if (request.ID == 0)
        {
            // Choose the ID before proposing. Otherwise each member would choose a different one.
            request = new LeaseGrantRequest { ID = Random.Shared.NextInt64(1, long.MaxValue), TTL = request.TTL };
        }

        if (call.Requester.AdmitGrant(lease => member.V3.Store.Leases.TryFind(lease, out _)) is { } refusal)
        {
            throw RpcErrors.OverLimit(refusal);
        }

        try
        {
            using var room = new Reservation();
            RpcErrors.ThrowIfFailed(await member.V3.Quota.ReserveLeaseAsync(room, call.CancellationToken));
            var granted = await raft.ProposeAsync<V3Result.Granted>(EntryKind.LeaseGrant, request, call);
            return new LeaseGrantResponse
            {
                Header = headers.At(granted.Revision),
                ID = granted.Lease.Id,
                TTL = granted.Lease.TtlSeconds,
            };
        }
        finally
        {
            call.Requester.EndGrant(request.ID);
        }
    }

    public async ValueTask<IMessage> RevokeAsync(LeaseRevokeRequest request, V3Call call)
    {
        await authorizer.RequireAsync(call, CanWrite(request.ID), skipsRecheck: false);
        var done = await raft.ProposeAsync<V3Result.Done>(EntryKind.LeaseRevoke, request, call);
        return new LeaseRevokeResponse { Header = headers.At(done.Revision) };
    }

    /// <summary>Renews a lease for each request of the stream.</summary>
    public async Task KeepAliveAsync(V3Call call)
    {
        await foreach (var (lease, result) in member.V3.LeaseTimes.RenewAllAsync(ReadLeasesAsync(), call.CancellationToken))
        {
            var time = result ?? throw RpcErrors.NoLeader();
            var ttl = time.IsNotFound ? 0 : time.SecondsLeft; // A missing lease is not an error.
            await call.SendAndFlushAsync(new LeaseKeepAliveResponse { Header = headers.AtCurrentRevision(), ID = lease, TTL = ttl });
        }

        async IAsyncEnumerable<long> ReadLeasesAsync([EnumeratorCancellation] CancellationToken stop = default)
        {
            var isFirst = true;
            await foreach (var request in call.ReadAllAsync<LeaseKeepAliveRequest>(stop))
            {
                var check = CanWrite(request.ID);
                await (isFirst ? authorizer.RequireAsync(call, check, skipsRecheck: false) : authorizer.RequireAgainAsync(call, check));
                isFirst = false;
                member.Clients.ReportContention(); // A renewal waits for a read index, and so for the writes in flight.
                yield return request.ID;
            }
        }
    }

    /// <summary>Returns a lease's remaining TTL. A lease that does not exist yields a TTL of -1, not an error.</summary>
    public async ValueTask<V3Response> TimeToLiveAsync(LeaseTimeToLiveRequest request, V3Call call)
    {
        var time = await member.V3.LeaseTimes.ReadAsync(request.ID, request.Keys, call.CancellationToken) ?? throw RpcErrors.NoLeader();
        await member.Threads.SwitchFor(LongWork.ForResponse(time.Keys.Count, bytes: 0), call.CancellationToken);

        // Check the keys that the leader sent: this member may not have them all yet.
        await authorizer.RequireAsync(
            call, a => a.CheckUser() ?? FirstDenial(time.Keys.Select(key => a.CheckRead(KeyRange.Of(key)))), skipsRecheck: false);
        var response = new LeaseTimeToLiveResponse
        {
            Header = headers.AtCurrentRevision(),
            ID = request.ID,
            TTL = time.SecondsLeft,
            GrantedTTL = time.GrantedSeconds,
        };
        return new LeaseKeysResponse(response, time.Keys);
    }

    public async ValueTask<IMessage> ListAsync(LeaseLeasesRequest request, V3Call call)
    {
        await raft.WaitForReadIndexAsync(call);
        await member.Threads.SwitchFor(LongWork.ForResponse(member.V3.Store.Leases.Count, bytes: 0), call.CancellationToken);
        await authorizer.RequireAsync(call, CheckAllLeases, skipsRecheck: true);
        var response = new LeaseLeasesResponse { Header = headers.AtCurrentRevision() };
        var leases = member.V3.LeaseClocks.IsRunning
            ? member.V3.LeaseClocks.List()
            : member.V3.Store.Leases.List().Select(static lease => lease.Id);
        response.Leases.AddRange(leases.Select(static id => new LeaseStatus { ID = id }));
        return response;
    }

    private static PermissionCheck CanWrite(long lease) => a => a.CheckUser() ?? a.CheckLease(lease, isWrite: true);

    private static V3Error? FirstDenial(IEnumerable<V3Error?> checks) => checks.FirstOrDefault(static denial => denial is not null);

    private V3Error? CheckAllLeases(V3Authorizer caller) => caller.CheckRoot() is null
        ? null
        : caller.CheckUser() ?? FirstDenial(member.V3.Store.Leases.List().Select(lease => caller.CheckLease(lease.Id, isWrite: false)));
}
