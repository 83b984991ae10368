using Grpc.Core;
using Netcd.Api.V3.Auth;
using Netcd.Raft;
using Netcd.Server.State;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Runs every call, on any transport, through one pipeline: decode, admit, execute, count, log. Thread-safe.</summary>
internal sealed class CallDispatcher(Member member, CallAuthorizer authorizer, RequestMemory memory, V3AuditLog? audit)
{
    private readonly StreamLeaderMonitor _streamLeader = new(member);

    public RequestMemory Memory => memory;

    /// <exception cref="RpcException">The call failed with a status.</exception>
    /// <exception cref="OperationCanceledException">The client has disconnected, or the deadline has passed.</exception>
    public async ValueTask RunAsync(V3Call call)
    {
        var (method, startedAt) = (call.Method, member.Clock.GetTimestamp());
        using var span = CallSpan.Begin(call);
        using var reservation = call.Memory = memory.Reserve();
        call.Threads = member.Threads;
        method.Metrics.CountStarted();
        try
        {
            if (!method.HasRequestStream && !await call.ReceiveAsync(call.CancellationToken))
            {
                throw RpcErrors.Malformed("the call has no request message");
            }

            if (method.IsTimed)
            {
                member.SlowRequests.Start(call);
            }

            await AdmitAsync(call);
            call.Enter(method.Phase);
            await (method.HasResponseStream ? RunStreamAsync(call) : method.HandleAsync(call.Request, call));
            call.Status = call.IsReset ? CancellationOf(call) : Status.DefaultSuccess;
        }
        catch (RpcException failure)
        {
            call.Status = failure.Status;
            throw;
        }
        catch (ValueUnavailableException unavailable)
        {
            var failure = RpcErrors.Of(unavailable, isRepaired: member.RepairsFromPeers);
            call.Status = failure.Status;
            throw failure;
        }
        catch (Exception canceled) when (canceled is OperationCanceledException or IOException)
        {
            call.Status = CancellationOf(call);
            throw;
        }
        finally
        {
            var code = call.Status.StatusCode;
            var endedAt = member.Clock.GetTimestamp();
            var duration = member.Clock.GetElapsedTime(startedAt, endedAt);
            member.SlowRequests.End(call, endedAt);
            CallSpan.End(span, call);
            CallAdmission.End(member, call, duration);
            member.V3.CallCounters.End(method.Metrics, (int)code, duration);
            if (method.RequestTypeOf(call.Request) is { } type)
            {
                member.V3.MvccCounters.RequestTimes.RecordRequest(type, isSuccess: code == StatusCode.OK, duration);
            }

            if (method.IsAudited)
            {
                audit?.Write(call, code);
            }
        }
    }

    private static Status CancellationOf(V3Call call) =>
        call.Origin.IsPastDeadline ? CallDeadline.Exceeded : new Status(StatusCode.Cancelled, "context canceled");

    private async ValueTask AdmitAsync(V3Call call)
    {
        if (member.ServesOnlyProbes)
        {
            throw RpcErrors.NotReady(member.NotReadyMessage);
        }

        var access = call.Method.AccessOf(call.Request);
        if (member.IsLearner && !access.AllowsLearner)
        {
            throw RpcErrors.NotSupportedForLearner(member.Version.Features);
        }

        if (call.Origin.RequiresLeader && member.Progress.Leader == MemberId.None
            && !(call.Method.HasRequestStream && await _streamLeader.WaitForElectionAsync(call.CancellationToken)))
        {
            throw RpcErrors.NoLeader();
        }

        await authorizer.AdmitAsync(call, access);
        await CallAdmission.AdmitAsync(member, call);
        if (call.Origin.IsPastDeadline)
        {
            throw new OperationCanceledException();
        }
    }

    private async ValueTask RunStreamAsync(V3Call call) => await _streamLeader.RunAsync(
        call.Origin,
        cancellationToken =>
        {
            call.CancellationToken = cancellationToken;
            return call.Method.HandleAsync(call.Request, call).AsTask();
        },
        call.Method.StreamsChanges ? member.FallingBehind : CancellationToken.None,
        call.CancellationToken);
}
