using Google.Protobuf;
using Netcd.Api.V3.Answers;
using Netcd.Api.V3.Messages;
using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Server.Scheduling;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Grants leases, and has them live on or end. Thread-safe.</summary>
internal sealed class LeaseCalls(Member member, AnswerHeaders headers, KeyCalls keys, Quota quota)
{
    public async ValueTask<LeaseGrantResponse> GrantAsync(LeaseGrantRequest request, CancellationToken cancellationToken)
    {
        if (request.ID == 0)
        {
            // Before it gets into the log, or each member would choose another one.
            request = new LeaseGrantRequest { ID = Random.Shared.NextInt64(1, long.MaxValue), TTL = request.TTL };
        }

        using var space = await quota.ReserveLeaseAsync(cancellationToken);
        var granted = await keys.ProposeAsync<KeyResult.Granted>(RequestField.LeaseGrant, request, cancellationToken);
        return new LeaseGrantResponse
        {
            Header = HeaderAt(granted.Revision),
            ID = granted.Lease.Id,
            TTL = granted.Lease.TtlSeconds,
        };
    }

    public async ValueTask<LeaseRevokeResponse> RevokeAsync(LeaseRevokeRequest request, CancellationToken cancellationToken)
    {
        var done = await keys.ProposeAsync<KeyResult.Done>(RequestField.LeaseRevoke, request, cancellationToken);
        return new LeaseRevokeResponse { Header = HeaderAt(done.Revision) };
    }

    /// <summary>Answers each request of a stream.</summary>
    /// <param name="requests">Which leases are to live on.</param>
    /// <param name="sendAsync">Sends an answer.</param>
    /// <param name="cancellationToken">Says that the client is gone.</param>
    public async Task KeepAliveAsync(
        IAsyncEnumerable<LeaseKeepAliveRequest> requests, Func<LeaseKeepAliveResponse, Task> sendAsync, CancellationToken cancellationToken)
    {
        await foreach (var request in requests.WithCancellation(cancellationToken))
        {
            await sendAsync(await KeepAliveAsync(request, cancellationToken));
        }
    }

    /// <summary>A lease that is gone has a TTL of 0, and is no error.</summary>
    private async ValueTask<LeaseKeepAliveResponse> KeepAliveAsync(LeaseKeepAliveRequest request, CancellationToken cancellationToken)
    {
        var header = HeaderAt(member.V3.Revisions.CurrentRevision);
        var time = await member.V3.LeaseTimes.RenewAsync(request.ID, cancellationToken) ?? throw Refusals.NoLeader();
        return new LeaseKeepAliveResponse { Header = header, ID = request.ID, TTL = time.IsGone ? 0 : time.SecondsLeft };
    }

    /// <summary>A lease that is gone has a TTL of -1, and is no error.</summary>
    public async ValueTask<LeaseTimeToLiveResponse> TimeToLiveAsync(LeaseTimeToLiveRequest request, CancellationToken cancellationToken)
    {
        var time = await member.V3.LeaseTimes.ReadAsync(request.ID, request.Keys, cancellationToken) ?? throw Refusals.NoLeader();
        await LongWork.ToAnswer(time.Keys.Count, bytes: 0);
        var answer = new LeaseTimeToLiveResponse
        {
            Header = HeaderAt(member.V3.Revisions.CurrentRevision),
            ID = request.ID,
            TTL = time.SecondsLeft,
            GrantedTTL = time.GrantedSeconds,
        };
        answer.Keys.AddRange(time.Keys.Select(static key => ByteString.CopyFrom(key.Span)));
        return answer;
    }

    public async ValueTask<LeaseLeasesResponse> ListAsync(LeaseLeasesRequest request, CancellationToken cancellationToken)
    {
        await LongWork.ToAnswer(member.V3.Revisions.Leases.Count, bytes: 0);
        cancellationToken.ThrowIfCancellationRequested();
        var answer = new LeaseLeasesResponse { Header = HeaderAt(member.V3.Revisions.CurrentRevision) };
        var leases = member.V3.LeaseClocks.IsRunning
            ? member.V3.LeaseClocks.List()
            : member.V3.Revisions.Leases.List().Select(static lease => lease.Id);
        answer.Leases.AddRange(leases.Select(static id => new LeaseStatus { ID = id }));
        return answer;
    }

    private ResponseHeader HeaderAt(long revision)
    {
        var header = new ResponseHeader { Revision = revision };
        headers.Complete(header);
        return header;
    }
}
