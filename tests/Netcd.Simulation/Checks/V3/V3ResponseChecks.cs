using Google.Protobuf.Collections;
using Grpc.Core;
using Netcd.Api.V3.Messages;

namespace Netcd.Simulation.Checks.V3;

/// <summary>
/// Checks every v3 response. Its revision is its position in the total order of writes, so it can be checked at once. It must match the
/// history at that revision, and must not precede anything that any client had seen when the request was sent.
/// </summary>
internal sealed class V3ResponseChecks(V3ReferenceHistory history)
{
    /// <summary>The highest revision that any client has seen.</summary>
    public long KnownRevision { get; private set; } = 1;

    public long Writes { get; private set; }

    public long Reads { get; private set; }

    /// <summary>Records that a client has seen a revision.</summary>
    public void OnReceived(long revision) => KnownRevision = Math.Max(KnownRevision, revision);

    public void OnPut(PutRequest request, PutResponse response, long known) => OnTxn(
        new TxnRequest { Success = { new RequestOp { RequestPut = request } } },
        Single(response.Header, new ResponseOp { ResponsePut = response }),
        known);

    public void OnDelete(DeleteRangeRequest request, DeleteRangeResponse response, long known) => OnTxn(
        new TxnRequest { Success = { new RequestOp { RequestDeleteRange = request } } },
        Single(response.Header, new ResponseOp { ResponseDeleteRange = response }),
        known);

    /// <param name="request">A range at the current or an earlier revision.</param>
    /// <param name="response">The member's response.</param>
    /// <param name="known">The highest revision that any client had seen before. A serializable read may be older.</param>
    public void OnRange(RangeRequest request, RangeResponse response, long known)
    {
        Reads++;
        var revision = response.Header.Revision;
        Require(request.Serializable || revision >= known, request, $"was served from revision {revision}, older than {known}");
        var at = request.Revision == 0 ? revision : request.Revision;
        var expected = new V3TxnModel(history.KeysAt(at), at).Execute(new RequestOp { RequestRange = request });
        RequireSame(expected, response.Kvs, request, $"at revision {at}");
    }

    /// <param name="request">A transaction that compares revisions or values.</param>
    /// <param name="response">The member's response.</param>
    /// <param name="known">The highest revision that any client had seen before.</param>
    public void OnTxn(TxnRequest request, TxnResponse response, long known)
    {
        Writes++;
        var revision = response.Header.Revision;
        var hasChanged = response.Responses.Any(static one => one.ResponsePut is not null || one.ResponseDeleteRange is { Deleted: > 0 });
        Require(hasChanged ? revision > known : revision >= known, request, $"was served at revision {revision}, older than {known}");
        var keys = new V3TxnModel(history.KeysAt(hasChanged ? revision - 1 : revision), revision);
        Require(
            request.Compare.All(keys.Evaluate) == response.Succeeded,
            request,
            $"was told that its conditions {(response.Succeeded ? "hold" : "do not hold")} at revision {revision}");
        foreach (var (op, result) in (response.Succeeded ? request.Success : request.Failure).Zip(response.Responses))
        {
            RequireSame(keys.Execute(op), KeysOf(result), request, $"at revision {revision}");
        }

        Require(
            !hasChanged || keys.Changes.SequenceEqual(history.At(revision)),
            request,
            $"was acknowledged at revision {revision} as {V3ReferenceHistory.Text(keys.Changes)}, but what happened there "
                + $"is {V3ReferenceHistory.Text(history.At(revision))}");
    }

    /// <summary>Checks an error that reports a compacted or future revision.</summary>
    /// <param name="requested">The requested revision, which the client knew to exist.</param>
    /// <param name="reason">The error.</param>
    public void OnRejected(long requested, Status reason)
    {
        if (requested > history.Compacted || !reason.Detail.EndsWith("has been compacted", StringComparison.Ordinal))
        {
            throw new SimulationFailedException(
                Rule.TrueRevisions,
                $"revision {requested} was refused as '{reason.Detail}', and members have all from {history.Compacted} on");
        }
    }

    /// <summary>Checks that a member's final revision covers everything that clients have seen.</summary>
    public void AtEnd(long revision)
    {
        if (revision < KnownRevision)
        {
            throw new SimulationFailedException(
                Rule.NoLostWrite, $"a client was told of revision {KnownRevision}, and the keys end at {revision}");
        }
    }

    private static TxnResponse Single(ResponseHeader header, ResponseOp response) =>
        new() { Header = header, Succeeded = true, Responses = { response } };

    private static RepeatedField<KeyValue> KeysOf(ResponseOp result) =>
        result.ResponseRange is { } range ? range.Kvs
        : result.ResponseDeleteRange is { } deletion ? deletion.PrevKvs
        : result.ResponsePut.PrevKv is { } previous ? [previous]
        : [];

    private static void RequireSame(IReadOnlyList<V3KeyState> expected, RepeatedField<KeyValue> actual, object request, string where)
    {
        var found = actual.Select(V3KeyState.Of).ToList();
        Require(expected.SequenceEqual(found), request,
            $"was told of {V3ReferenceHistory.Text(found)} {where}, where it is {V3ReferenceHistory.Text(expected)}");
    }

    private static void Require(bool condition, object request, string what)
    {
        if (!condition)
        {
            throw new SimulationFailedException(Rule.TrueRevisions, $"{request} {what}");
        }
    }
}
