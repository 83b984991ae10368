using System.Diagnostics;
using Google.Protobuf;
using Netcd.Api.V3.Answers;
using Netcd.Api.V3.Messages;
using Netcd.Mvcc;
using Netcd.Mvcc.Commands;
using Netcd.Server.Proposals;
using KeyRequestCodec = Netcd.Mvcc.Requests.KeyRequestCodec;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Reads and changes keys for clients of gRPC and of the JSON gateway. Thread-safe.</summary>
/// <remarks>Each call throws an <see cref="Grpc.Core.RpcException"/> with etcd's code and text if it is refused.</remarks>
internal sealed class KeyCalls(Member member, AnswerHeaders headers, Quota quota, V3Options options)
{
    public async ValueTask<RangeResponse> RangeAsync(RangeRequest request, CancellationToken cancellationToken)
    {
        RequestCheck.Check(request);
        var found = await FindAsync(KeyRequestCodec.DecodeRange(request.ToByteArray()), request.Serializable, cancellationToken);
        await KeyWork.ToAnswer(found);
        var answer = KeyAnswers.Of(found);
        headers.Complete(answer.Header);
        return answer;
    }

    /// <summary>Reads keys for a request that was checked.</summary>
    /// <param name="request">The keys, and what is wanted of them.</param>
    /// <param name="isSerializable">Whether they may be older than the last write that a client knows of.</param>
    /// <param name="cancellationToken">Says that the client is gone.</param>
    public async ValueTask<KeyResult.Found> FindAsync(
        Mvcc.Requests.RangeRequest request, bool isSerializable, CancellationToken cancellationToken)
    {
        if (!isSerializable)
        {
            await MissNoWriteAsync(cancellationToken);
        }

        await KeyWork.ToRead(member.V3.Revisions, request);
        cancellationToken.ThrowIfCancellationRequested();
        var found = Accepted<KeyResult.Found>(member.V3.Revisions.Range(request));
        member.V3.KeyCounts.Count(found);
        return found;
    }

    public async ValueTask<PutResponse> PutAsync(PutRequest request, CancellationToken cancellationToken)
    {
        RequestCheck.Check(request);
        using var space = await quota.ReserveAsync(KeyRequestCodec.DecodePut(request.ToByteArray()), cancellationToken);
        var answer = KeyAnswers.Of(await ProposeAsync<KeyResult.Put>(RequestField.Put, request, cancellationToken));
        headers.Complete(answer.Header);
        return answer;
    }

    /// <summary>Sets a key for a request that was checked. What its caller does next has to be brief.</summary>
    /// <param name="message">The request as it was sent.</param>
    public async ValueTask<KeyResult.Put> PutAsync(ReadOnlyMemory<byte> message)
    {
        // Each wait ends by itself within seconds, so none has to be told that its client is gone.
        using var space = await quota.ReserveAsync(KeyRequestCodec.DecodePut(message), CancellationToken.None);
        return Accepted<KeyResult.Put>(await member.Proposals.ProposeRequestAsync(
            RequestField.Put, message, options.RequestBytesMax, isBriefAfter: true, CancellationToken.None));
    }

    public async ValueTask<DeleteRangeResponse> DeleteRangeAsync(DeleteRangeRequest request, CancellationToken cancellationToken)
    {
        RequestCheck.Check(request);
        var deleted = await ProposeAsync<KeyResult.Deleted>(RequestField.DeleteRange, request, cancellationToken);
        await KeyWork.ToAnswer(deleted);
        var answer = KeyAnswers.Of(deleted);
        headers.Complete(answer.Header);
        return answer;
    }

    public async ValueTask<TxnResponse> TxnAsync(TxnRequest request, CancellationToken cancellationToken)
    {
        RequestCheck.Check(request, options.TxnRequestsMax);
        RequestOp[] operations = [.. request.Success, .. request.Failure];
        KeyResult.Txn result;
        if (Array.Exists(operations, static operation => operation.RequestCase != RequestOp.RequestOneofCase.RequestRange))
        {
            using var space = await quota.ReserveAsync(KeyRequestCodec.DecodeTxn(request.ToByteArray()), cancellationToken);
            result = await ProposeAsync<KeyResult.Txn>(RequestField.Txn, request, cancellationToken);
        }
        else
        {
            if (!Array.TrueForAll(operations, static operation => operation.RequestRange.Serializable))
            {
                await MissNoWriteAsync(cancellationToken);
            }

            var reads = KeyRequestCodec.DecodeTxn(request.ToByteArray());
            await KeyWork.ToRead(member.V3.Revisions, reads);
            cancellationToken.ThrowIfCancellationRequested();
            result = Accepted<KeyResult.Txn>(member.V3.Revisions.Read(reads));
            member.V3.KeyCounts.Count(result);
        }

        await KeyWork.ToAnswer(result);
        var answer = KeyAnswers.Of(result);
        headers.Complete(answer.Header);
        return answer;
    }

    public async ValueTask<CompactionResponse> CompactAsync(CompactionRequest request, CancellationToken cancellationToken)
    {
        var done = await ProposeAsync<KeyResult.Compacted>(RequestField.Compaction, request, cancellationToken);
        var answer = new CompactionResponse { Header = new ResponseHeader { Revision = done.Revision } };
        headers.Complete(answer.Header);
        return answer;
    }

    /// <summary>Has a request go through the log, and gives what became of it.</summary>
    public async ValueTask<TResult> ProposeAsync<TResult>(RequestField field, IMessage request, CancellationToken cancellationToken)
        where TResult : KeyResult => Accepted<TResult>(
            await member.Proposals.ProposeRequestAsync(field, request.ToByteArray(), options.RequestBytesMax, cancellationToken));

    private static TResult Accepted<TResult>(ProposalResult result)
        where TResult : KeyResult => result switch
        {
            ProposalResult.Revised revised => Accepted<TResult>(revised.Result),
            ProposalResult.Failed failed => throw Refusals.Of(failed),
            var other => throw new UnreachableException($"A request of the v3 API ended as {other}."),
        };

    private static TResult Accepted<TResult>(KeyResult result)
        where TResult : KeyResult => result switch
        {
            TResult accepted => accepted,
            KeyResult.Refused refused => throw Refusals.Of(refused.Error),
            _ => throw new UnreachableException($"{typeof(TResult).Name} was expected, not {result.GetType().Name}."),
        };

    /// <summary>Waits until this member has all that any client was told before the call.</summary>
    public async ValueTask MissNoWriteAsync(CancellationToken cancellationToken)
    {
        if (await member.Proposals.ConfirmLeadershipAsync(cancellationToken) is { } failed)
        {
            throw Refusals.Of(failed);
        }
    }
}
