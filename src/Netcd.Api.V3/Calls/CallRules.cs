using Google.Protobuf;
using Grpc.Core;
using Netcd.Api.V3.Messages;
using Netcd.Raft;
using Netcd.Server.Stats;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>
/// What holds for all calls, over gRPC and as JSON: they are counted and noted, some are for root, clients may insist on a leader, and a
/// learner serves hardly anything. Thread-safe.
/// </summary>
internal sealed class CallRules(Member member, UserCalls users, CallAudit? audit)
{
    /// <summary>Whether calls go into an audit log.</summary>
    public bool AreNoted => audit is not null;

    /// <summary>Carries out a call.</summary>
    /// <param name="counts">What is counted of its method.</param>
    /// <param name="origin">The caller's address and credentials.</param>
    /// <param name="request">What is asked for; null if that comes in a stream.</param>
    /// <param name="runAsync">Carries the call out once it is admitted.</param>
    public async Task RunAsync(MethodCounts counts, CallOrigin origin, IMessage? request, Func<Task> runAsync)
    {
        counts.Begin();
        var code = StatusCode.Unknown;
        CallerNames? names = null;
        try
        {
            Check(origin, request);
            if (IsForRoot(request))
            {
                names = new CallerNames();
                await users.DemandRootAsync(origin, IsChange(request), names);
            }

            await runAsync();
            code = StatusCode.OK;
        }
        catch (RpcException refused)
        {
            code = refused.StatusCode;
            throw;
        }
        catch (OperationCanceledException)
        {
            code = origin.Deadline <= DateTime.UtcNow ? StatusCode.DeadlineExceeded : StatusCode.Cancelled;
            throw;
        }
        catch (IOException)
        {
            code = StatusCode.Cancelled; // The client is gone.
            throw;
        }
        finally
        {
            counts.End((int)code);
            if (request is not HealthCheckRequest)
            {
                audit?.Write(counts, origin, names, request, code);
            }
        }
    }

    private void Check(CallOrigin origin, IMessage? request)
    {
        if (member.IsLearner && request is not (StatusRequest or RangeRequest { Serializable: true } or HealthCheckRequest))
        {
            throw Refusals.NotForLearners();
        }

        if (origin.NeedsLeader && member.Progress.Leader == MemberId.None)
        {
            throw Refusals.NoLeader();
        }
    }

    /// <summary>
    /// Whether a call changes the cluster, takes all of its data or the history of all of its keys: while the v2 API asks for rights,
    /// only root may make such a call.
    /// </summary>
    private static bool IsForRoot(IMessage? request) =>
        IsChange(request) || request is MoveLeaderRequest or SnapshotRequest or HashRequest or HashKVRequest or DefragmentRequest;

    /// <summary>Whether such a call goes through the log.</summary>
    private static bool IsChange(IMessage? request) => request is
        MemberAddRequest or MemberRemoveRequest or MemberUpdateRequest or MemberPromoteRequest
        or AlarmRequest { Action: not AlarmRequest.Types.AlarmAction.Get } or CompactionRequest;
}
