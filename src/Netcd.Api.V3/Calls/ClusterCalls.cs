using Google.Protobuf;
using Google.Protobuf.Collections;
using Netcd.Api.V3.Responses;
using Netcd.Api.V3.Messages;
using Netcd.GoText;
using Netcd.Raft;
using Netcd.Server.Membership;
using Member = Netcd.Server.Member;

namespace Netcd.Api.V3.Calls;

/// <summary>Lists the members of the cluster, adds, moves and removes them. Thread-safe.</summary>
/// <remarks>
/// As with the v2 API a new member has no vote until it has caught up, and then gets one by itself. A change that was asked for may
/// still be made after its client is gone.
/// </remarks>
internal sealed class ClusterCalls(Member member, ResponseHeaders headers, RaftRequests raft)
{
    public async ValueTask<IMessage> ListAsync(MemberListRequest request, V3Call call)
    {
        if (request.Linearizable)
        {
            await raft.WaitForReadIndexAsync(call);
        }

        var answer = new MemberListResponse { Header = Header() };
        answer.Members.AddRange(All());
        return answer;
    }

    public async ValueTask<IMessage> AddAsync(MemberAddRequest request, V3Call call)
    {
        var urls = UrlsOf(request.PeerURLs);
        var added = Done(request.IsLearner
            ? await member.Changes.AddLearnerAsync(urls, call.CancellationToken)
            : await member.Changes.AddAsync(urls, isForced: false, call.CancellationToken));
        var answer = new MemberAddResponse { Header = Header(), Member = Of(added) };
        answer.Members.AddRange(All());
        return answer;
    }

    public async ValueTask<IMessage> RemoveAsync(MemberRemoveRequest request, V3Call call)
    {
        Done(await member.Changes.RemoveAsync(new MemberId(request.ID), isForced: false, call.CancellationToken));
        var answer = new MemberRemoveResponse { Header = Header() };
        answer.Members.AddRange(All());
        return answer;
    }

    public async ValueTask<IMessage> UpdateAsync(MemberUpdateRequest request, V3Call call)
    {
        Done(await member.Changes.UpdateAsync(
            new MemberId(request.ID), UrlsOf(request.PeerURLs), isForced: false, call.CancellationToken));
        var answer = new MemberUpdateResponse { Header = Header() };
        answer.Members.AddRange(All());
        return answer;
    }

    /// <summary>A learner that has caught up is promoted unasked, so one that is still there has not.</summary>
    public ValueTask<IMessage> PromoteAsync(MemberPromoteRequest request, V3Call call)
    {
        if (!member.Cluster.Members.TryGetValue(new MemberId(request.ID), out var known))
        {
            throw Refusals.Of(new MembershipResult.Failed(MembershipFailure.IdNotFound));
        }

        if (known.IsLearner)
        {
            throw Refusals.LearnerIsBehind();
        }

        // Scripts that add a learner ask for its vote until they are told that it has one.
        if (!member.Cluster.Promoted.Contains(known.Id))
        {
            throw Refusals.Of(new MembershipResult.Failed(MembershipFailure.NotLearner));
        }

        var answer = new MemberPromoteResponse { Header = Header() };
        answer.Members.AddRange(All());
        return new(answer);
    }

    private static string[] UrlsOf(RepeatedField<string> urls) =>
        urls.Count > 0 && urls.All(static url => GoUrl.MemberUrlProblem(url.Trim()).Length == 0)
            ? [.. urls.Select(static url => GoUrl.Canonical(url.Trim()))]
            : throw Refusals.InvalidMemberUrls();

    private static MemberRecord Done(MembershipResult result) => result switch
    {
        MembershipResult.Done done => done.Member,
        MembershipResult.Failed failed => throw Refusals.Of(failed),
        _ => throw new System.Diagnostics.UnreachableException($"A change of the membership ended as {result}."),
    };

    /// <summary>Without a revision, as in etcd.</summary>
    private ResponseHeader Header() => headers.At(revision: 0);

    private IEnumerable<Messages.Member> All() => member.Cluster.Members.Values.Select(Of);

    private static Messages.Member Of(MemberRecord record)
    {
        var answer = new Messages.Member { ID = record.Id.Value, Name = record.Name, IsLearner = record.IsLearner };
        answer.PeerURLs.AddRange(record.PeerUrls);
        answer.ClientURLs.AddRange(record.ClientUrls);
        return answer;
    }
}
