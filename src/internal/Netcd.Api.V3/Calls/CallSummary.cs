using Grpc.Core;
using Netcd.Mvcc.Commands;
using Netcd.Mvcc.Requests;
using Netcd.Server.Entries;
using Netcd.Server.Time;

namespace Netcd.Api.V3.Calls;

/// <summary>Describes a slow call for the log. It shows the content of listed kinds of request only, so no secret can slip in.</summary>
internal static class CallSummary
{
    public static RequestSummary Of(V3Call call)
    {
        var keys = call.Request as MvccRequest;
        var isRead = keys is RangeRequest or TxnRequest { IsReadOnly: true };
        var entry = isRead || CommandOf(call.Request) is not { } command
            ? null
            : RequestText.Of(command with { RequestId = call.EntryId, Caller = call.Identity });
        var result = call.Status.StatusCode != StatusCode.OK ? $"error:{call.Status.Detail}"
            : isRead ? $"range_response_count:{call.ResponseKeys} size:{call.ResponseBytes}"
            : $"size:{call.ResponseBytes}";
        return new RequestSummary(call.Method.Path, keys is null ? entry ?? "" : RequestText.Of(keys), result)
        {
            Entry = entry,
            IsRead = isRead,
            Remote = call.Origin.Remote,
            User = call.User,
            CommonName = call.Origin.CommonName,
            RequestCount = keys switch { null => -1, PutRequest => 1, TxnRequest txn => txn.OperationCount, _ => 0 },
            RequestBytes = call.RequestBytes,
            ResponseCount = keys is null ? -1 : call.ResponseKeys,
            ResponseBytes = call.ResponseBytes,
        };
    }

    private static V3Command? CommandOf(object? request) => request switch
    {
        MvccRequest keys => new V3Command.Keys(keys),
        Messages.CompactionRequest compaction => new V3Command.Compaction(compaction.Revision),
        Messages.LeaseGrantRequest grant => new V3Command.Grant(grant.ID, grant.TTL),
        Messages.LeaseRevokeRequest revocation => new V3Command.Revocation(revocation.ID),
        _ => null,
    };
}
