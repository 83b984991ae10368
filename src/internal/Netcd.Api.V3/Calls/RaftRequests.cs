using System.Diagnostics;
using Google.Protobuf;
using Netcd.Api.V3.Auth;
using Netcd.Mvcc;
using Netcd.Mvcc.Requests;
using Netcd.Server.Entries;
using Netcd.Server.Proposals;
using Netcd.Wire;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Proposals and read indexes for the handlers. A failure is thrown as etcd's status. Thread-safe.</summary>
internal sealed class RaftRequests(Member member, CallAuthorizer authorizer, V3Options options)
{
    /// <summary>Another member's entries may come between a write and the lifting of NOSPACE.</summary>
    private const int PassesMax = 8;

    public static TResult Unwrap<TResult>(V3Result result)
        where TResult : V3Result => result switch
        {
            V3Result.Rejected rejected => throw RpcErrors.Of(rejected.Error),
            TResult accepted => accepted,
            _ => throw new UnreachableException($"{typeof(TResult).Name} was expected, not {result.GetType().Name}."),
        };

    public ValueTask<TResult> ProposeAsync<TResult>(EntryKind field, IMessage request, V3Call call)
        where TResult : V3Result => ProposeAsync<TResult>(field, request.ToByteArray(), call);

    public async ValueTask<TResult> ProposeAsync<TResult>(EntryKind field, byte[] request, V3Call call)
        where TResult : V3Result =>
        Unwrap<TResult>(await ProposeAsync(ProposalBody.Decode(field, request), keys: null, completeInline: false, call));

    public ValueTask<V3Result> ProposeKeysAsync(MvccRequest request, V3Call call) =>
        ProposeAsync(ProposalBody.Of(request), request, completeInline: true, call);

    /// <summary>Waits until this member has applied every write that was acknowledged before the call.</summary>
    public async ValueTask WaitForReadIndexAsync(V3Call call)
    {
        if (await member.Proposals.ConfirmLeadershipAsync(call, call.CancellationToken) is { } failed)
        {
            throw RpcErrors.Of(failed);
        }
    }

    /// <summary>Proposes again if users or roles changed before the entry was applied. A rejected entry has changed nothing.</summary>
    private async ValueTask<V3Result> ProposeAsync(ProposalBody body, MvccRequest? keys, bool completeInline, V3Call call)
    {
        var passes = 0;
        while (true)
        {
            var refused = passes == 0 && member.V3.Store.Alarms.IsAnyActive && member.Proposals.MayHaveEtcds
                ? await CheckUnderAlarmAsync(body.Kind, keys, call)
                : null;
            var (caller, auth) = (call.Identity, member.V3.Store.Auth);
            var result = refused ?? ResultOf(passes > 0 ? await PassAlarmAsync(body, call) : await member.Proposals.ProposeRequestAsync(
                body, caller, call.Requester, options.RequestBytesMax, completeInline, call.CancellationToken));

            // The rejection also shows that this member knows the current alarms.
            if (result is V3Result.Rejected { Error: V3Error.NoSpace } && keys is not null && passes < PassesMax
                && member.V3.Quota.Margin.IsOpenFor(keys))
            {
                passes++;
                continue;
            }

            if (result is V3Result.Rejected { Error: V3Error.AuthRevisionOld or V3Error.UserNameEmpty })
            {
                await authorizer.RecheckAsync(call);
                if (call.Identity != caller || member.V3.Store.Auth != auth) // Authentication may have gone on and off again.
                {
                    continue;
                }
            }

            return result is V3Result.Rejected rejected ? throw RpcErrors.Of(rejected.Error) : result;
        }
    }

    /// <summary>
    /// Keeps an entry out of the log that this member would reject. Under an alarm, etcd up to 3.5 may apply it: it checks no permissions
    /// then, and of two kinds of alarm it heeds only the last change.
    /// </summary>
    private async ValueTask<V3Result?> CheckUnderAlarmAsync(EntryKind kind, MvccRequest? keys, V3Call call)
    {
        await WaitForReadIndexAsync(call);
        await authorizer.RecheckAsync(call);
        return member.V3.Store.FindAlarm(kind, keys) is { } error ? new V3Result.Rejected(error) : null;
    }

    /// <summary>The write has had its client's turn, and must not be queued again.</summary>
    private ValueTask<ProposalResult> PassAlarmAsync(ProposalBody body, V3Call call) => member.V3.Quota.Margin.PassAsync(
        () => member.Proposals.ProposeRequestAsync(
            body, call.Identity, from: new() { Request = call, Left = call.Requester.Left }, options.RequestBytesMax,
            completeInline: false, call.CancellationToken));

    private static V3Result ResultOf(ProposalResult proposal) => proposal switch
    {
        ProposalResult.V3Applied applied => applied.Result,
        ProposalResult.Failed failed => throw RpcErrors.Of(failed),
        ProposalResult.Malformed malformed => throw RpcErrors.Malformed(malformed.Reason),
        ProposalResult.V2Applied or ProposalResult.Completed or ProposalResult.ConfChangeApplied =>
            throw new UnreachableException($"A v3 request ended as {proposal}."),
    };
}
