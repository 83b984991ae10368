using System.Diagnostics;
using Google.Protobuf;
using Netcd.Mvcc;
using Netcd.Server.Proposals;
using Netcd.Wire;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Proposals and read indexes for the handlers. A failure is thrown as etcd's status. Thread-safe.</summary>
internal sealed class RaftRequests(Member member, V3Options options)
{
    public static TResult Unwrap<TResult>(KeyResult result)
        where TResult : KeyResult => result switch
        {
            KeyResult.Refused refused => throw Refusals.Of(refused.Error),
            TResult accepted => accepted,
            _ => throw new UnreachableException($"{typeof(TResult).Name} was expected, not {result.GetType().Name}."),
        };

    public ValueTask<TResult> ProposeAsync<TResult>(EntryKind field, IMessage request, V3Call call)
        where TResult : KeyResult => ProposeAsync<TResult>(field, request.ToByteArray(), completeInline: false, call);

    /// <summary>Proposes the request of a call as its client encoded it. The driver thread may run the continuation.</summary>
    public ValueTask<KeyResult> ProposeAsync(EntryKind field, V3Call call) =>
        ProposeAsync<KeyResult>(field, call.RequestBytes, completeInline: true, call);

    /// <summary>Waits until this member has applied every write that was acknowledged before the call.</summary>
    public async ValueTask WaitForReadIndexAsync(V3Call call)
    {
        if (await member.Proposals.ConfirmLeadershipAsync(call.CancellationToken) is { } failed)
        {
            throw Refusals.Of(failed);
        }
    }

    private async ValueTask<TResult> ProposeAsync<TResult>(EntryKind field, ReadOnlyMemory<byte> body, bool completeInline, V3Call call)
        where TResult : KeyResult =>
        await member.Proposals.ProposeRequestAsync(field, body, options.RequestBytesMax, completeInline, call.CancellationToken) switch
        {
            ProposalResult.Revised applied => Unwrap<TResult>(applied.Result),
            ProposalResult.Failed failed => throw Refusals.Of(failed),
            ProposalResult.Malformed malformed => throw Refusals.Malformed(malformed.Reason),
            var other => throw new UnreachableException($"A v3 request ended as {other}."),
        };
}
