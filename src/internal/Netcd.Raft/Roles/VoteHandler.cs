using Netcd.Raft.Messages;

namespace Netcd.Raft.Roles;

/// <summary>Handles vote and pre-vote requests.</summary>
internal sealed class VoteHandler(RaftNodeState member, RoleTransitions roles)
{
    /// <summary>
    /// Grants a vote to the first candidate of a term whose log is at least as up to date as ours (Raft §5.2, §5.4.1). A pre-vote is
    /// not binding, so it is not recorded and may be granted repeatedly.
    /// </summary>
    public void HandleRequest(Message request)
    {
        var isUpToDate = request.Previous.IsAtLeastAsUpToDateAs(member.Log.Last);
        if (member.Abstains || !CanVoteFor(request) || !isUpToDate)
        {
            Reject(request);
            if (!isUpToDate)
            {
                ShortenElectionTimeout(request.From);
            }

            return;
        }

        if (request.Type == MessageType.Vote)
        {
            member.VoteFor(request.From);
            member.Timer.Reset();
        }

        member.Outbox.SendAfterSync(Response(request) with { Term = request.Term });
    }

    public void Reject(Message request) => member.Outbox.SendAfterSync(Response(request) with { Reject = true });

    /// <summary>
    /// Campaigns early. A follower with no leader and a newer log than the candidate need not wait for a full election timeout. If it
    /// suspects the leader and is next in line, it need not wait at all.
    /// </summary>
    private void ShortenElectionTimeout(MemberId candidate)
    {
        if (member.Timer.SuspectsLeader && member.CampaignDelayTicks(skipped: candidate) == 0)
        {
            roles.Campaign();
        }
        else if (member.Role == RaftRole.Follower && member.Leader == MemberId.None)
        {
            member.Timer.OverrideTimeout(member.Timer.ElapsedTicks + 1 + member.CampaignDelayTicks());
        }
    }

    private bool CanVoteFor(Message request) =>
        member.Vote == request.From
        || (member.Vote == MemberId.None && member.Leader == MemberId.None)
        || (request.Type == MessageType.PreVote && request.Term > member.Term);

    private Message Response(Message request) => member.NewMessage(
        request.Type == MessageType.Vote ? MessageType.VoteResponse : MessageType.PreVoteResponse, request.From);
}
