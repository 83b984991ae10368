using Netcd.Mvcc.Requests;
using Netcd.Server.Admission;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>The one place where a v3 call is attributed to its client, is checked against its rate limits, and waits its turn.</summary>
internal static class CallAdmission
{
    /// <summary>Admits a call whose user is known. Completes when it may run: a write waits for its turn only as a proposal.</summary>
    /// <exception cref="Grpc.Core.RpcException">The client is beyond a limit.</exception>
    public static Task AdmitAsync(Member member, V3Call call)
    {
        var isUrgent = call.Method.IsUrgent || (call.Method.IsMetered && member.V3.Quota.IsAlarmActive && OnlyDeletes(call.Request));
        if (isUrgent)
        {
            member.Clients.ReportContention();
        }

        if (Attribute(member, call, call.Method.IsMetered && !isUrgent) is { } refusal)
        {
            throw RpcErrors.OverLimit(refusal);
        }

        var isRead = call.Request is RangeRequest or TxnRequest { IsReadOnly: true };
        return isRead ? call.Requester.WaitForReadTurnAsync() : Task.CompletedTask;
    }

    /// <summary>Counts a call that has ended. One that was rejected before its admission counts too.</summary>
    public static void End(Member member, V3Call call, TimeSpan duration)
    {
        if (!call.Requester.IsClient)
        {
            Attribute(member, call, isMetered: false);
        }

        if (!call.Method.IsLongLived)
        {
            call.Requester.CountTime(duration);
        }
    }

    /// <summary>Finds a call's client, and the limits that apply to it now.</summary>
    public static Requester Identify(Member member, V3Call call, bool isMetered) =>
        member.Clients.Identify(call.User, call.Origin.CommonName, call.Origin.Remote, isMetered);

    private static string? Attribute(Member member, V3Call call, bool isMetered)
    {
        var isList = call.Request is RangeRequest { Keys.IsOneKey: false };
        call.Requester = Identify(member, call, isMetered) with { Request = call, IsList = isList };
        return call.Requester.Admit(KeyOf(call.Request).Span, call.RequestBytes);
    }

    private static bool OnlyDeletes(object? request) => request is DeleteRangeRequest
        || (request is TxnRequest { IsReadOnly: false } txn && txn.Operations.All(static step => step is not (PutRequest or TxnRequest)));

    /// <summary>Returns the first key of a request; empty if it has none.</summary>
    public static ReadOnlyMemory<byte> KeyOf(object? request) => request switch
    {
        PutRequest put => put.Key,
        RangeRequest range => range.Keys.Key,
        DeleteRangeRequest delete => delete.Keys.Key,
        TxnRequest { Compares: [var first, ..] } => first.Keys.Key,
        TxnRequest { Success: [var first, ..] } => KeyOf(first),
        _ => default,
    };
}
