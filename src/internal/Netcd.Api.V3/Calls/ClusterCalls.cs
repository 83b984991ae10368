using Google.Protobuf;
using Google.Protobuf.Collections;
using Netcd.Api.V3.Messages;
using Netcd.Api.V3.Responses;
using Netcd.GoText;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Implements the Cluster service: lists, adds, updates, promotes and removes members. Thread-safe.</summary>
/// <remarks>
/// As in the v2 API, a new member has no vote until it has caught up, and is then promoted automatically. A requested change may still
/// be applied after the client has disconnected.
/// </remarks>
internal sealed class ClusterCalls(Member member, ResponseHeaders headers, RaftRequests raft)
{
    public async ValueTask<IMessage> ListAsync(MemberListRequest request, V3Call call)
    {
        if (request.Linearizable)
        {
            await raft.WaitForReadIndexAsync(call);
        }

        var response = new MemberListResponse { Header = Header() };
        response.Members.AddRange(AllMembers());
        return response;
    }

    public async ValueTask<IMessage> AddAsync(MemberAddRequest request, V3Call call)
    {
        var urls = ParseUrls(request.PeerURLs);
        var added = MemberOrThrow(request.IsLearner
            ? await member.Changes.AddLearnerAsync(urls, call.CancellationToken)
            : await member.Changes.AddAsync(urls, isForced: false, call.CancellationToken));
        var response = new MemberAddResponse { Header = Header(), Member = Of(added) };
        response.Member.IsLearner &= request.IsLearner; // What the member will be. etcdctl chooses its line by this.
        response.Members.AddRange(AllMembers());
        return response;
    }

    public async ValueTask<IMessage> RemoveAsync(MemberRemoveRequest request, V3Call call)
    {
        MemberOrThrow(await member.Changes.RemoveAsync(new MemberId(request.ID), isForced: false, call.CancellationToken));
        var response = new MemberRemoveResponse { Header = Header() };
        response.Members.AddRange(AllMembers());
        return response;
    }

    public async ValueTask<IMessage> UpdateAsync(MemberUpdateRequest request, V3Call call)
    {
        MemberOrThrow(await member.Changes.UpdateAsync(
            new MemberId(request.ID), ParseUrls(request.PeerURLs), isForced: false, call.CancellationToken));
        var response = new MemberUpdateResponse { Header = Header() };
        response.Members.AddRange(AllMembers());
        return response;
    }

    public async ValueTask<IMessage> PromoteAsync(MemberPromoteRequest request, V3Call call)
    {
        var id = new MemberId(request.ID);
        var result = await member.Learners.PromoteAsync(id, isForwarded: false, call.CancellationToken);

        // Succeed for a member that was promoted automatically: scripts that add a learner retry the promotion until it succeeds.
        if (result is not MembershipResult.Failed { Failure: MembershipFailure.NotLearner } || !AutoPromotionMark.IsOn(id))
        {
            MemberOrThrow(result);
        }

        var response = new MemberPromoteResponse { Header = Header() };
        response.Members.AddRange(AllMembers());
        return response;
    }

    private static string[] ParseUrls(RepeatedField<string> urls) =>
        urls.Count > 0 && urls.All(static url => GoUrl.ValidateMemberUrl(url.Trim()).Length == 0)
            ? [.. urls.Select(static url => GoUrl.Canonical(url.Trim()))]
            : throw RpcErrors.InvalidMemberUrls();

    private static MemberRecord MemberOrThrow(MembershipResult result) => result switch
    {
        MembershipResult.Done done => done.Member,
        MembershipResult.Failed failed => throw RefusalReason.ErrorOf(failed),
    };

    /// <summary>Creates a header without a revision, as etcd does.</summary>
    private ResponseHeader Header() => headers.At(revision: 0);

    private IEnumerable<Messages.Member> AllMembers() => member.Cluster.Members.Values.Select(Of);

    private static Messages.Member Of(MemberRecord record)
    {
        var message = new Messages.Member { ID = record.Id.Value, Name = record.Name, IsLearner = record.IsLearner };
        message.PeerURLs.AddRange(record.PeerUrls);
        message.ClientURLs.AddRange(record.ClientUrls);
        return message;
    }
}
