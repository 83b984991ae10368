using Netcd.Raft.Messages;
using Netcd.Wire;

namespace Netcd.Raft.Roles;

/// <summary>The transitions between Raft roles (Raft §5.2, figure 4).</summary>
internal sealed class RoleTransitions
{
    private readonly RaftNodeState _member;
    private VoteTally _tally = new();

    public RoleTransitions(RaftNodeState member)
    {
        _member = member;
        BecomeFollower(member.Term, MemberId.None);
    }

    /// <summary>The leader's state, or null in any other role.</summary>
    public LeaderState? Leadership { get; private set; }

    public CampaignReason CampaignReason { get; private set; }

    /// <summary>
    /// Counts one tick. A leader without a quorum steps down, and other members campaign when their election timeout elapses.
    /// </summary>
    /// <remarks>The timeout does not run while a vote waits for the disk. Otherwise slow disks would never finish an election.</remarks>
    public void Tick()
    {
        if (Leadership is { } leadership)
        {
            if (!leadership.Tick())
            {
                BecomeFollower(_member.Term, MemberId.None);
            }
        }
        else if (_member.Abstention is { IsPolling: true } abstention)
        {
            abstention.Poll();
        }
        else if (!HasUnsyncedVote && _member.Timer.Tick())
        {
            Campaign(); // An ineligible member keeps counting: a reset would look as if it had just heard from a leader.
        }
    }

    public void BecomeFollower(ulong term, MemberId leader)
    {
        Leadership = null;
        _member.Become(RaftRole.Follower, term, leader);
    }

    /// <summary>Accepts the sender of a current-term message as the leader. Returns false if this member is the leader.</summary>
    public bool TryFollow(MemberId leader)
    {
        if (_member.Role == RaftRole.Leader)
        {
            return false; // A term has only one leader, so the message is invalid.
        }

        if (_member.Role == RaftRole.Follower && _member.Leader == leader)
        {
            _member.Timer.Reset();
        }
        else
        {
            BecomeFollower(_member.Term, leader);
        }

        return true;
    }

    /// <summary>Starts an election, unless this member is the leader or is ineligible.</summary>
    public void Campaign()
    {
        if (!CanCampaign)
        {
            return;
        }

        CampaignReason = !_member.Timer.SuspectsLeader ? CampaignReason.Timeout
            : _member.Configuration.Contains(_member.Leader) ? CampaignReason.LeaderSuspected
            : CampaignReason.LeaderRemoved;
        if (_member.Timer.SuspectsLeader)
        {
            BecomePreCandidate(); // Whatever the setting: one member's suspicion must not raise the term.
            _member.Timer.OverrideTimeout(_member.Config.ElectionTicks); // Retries when the leases of those who disagree have ended.
        }
        else if (_member.Config is { PreVote: true, CheckQuorum: true })
        {
            BecomePreCandidate();
        }
        else
        {
            BecomeCandidate(ReadOnlyMemory<byte>.Empty);
        }
    }

    /// <summary>Starts an election at the leader's request (TimeoutNow). Skips the pre-vote and overrides leader leases.</summary>
    public void HandleTimeoutNow()
    {
        if (_member.Role == RaftRole.Follower && CanCampaign)
        {
            CampaignReason = CampaignReason.Transfer;
            BecomeCandidate(_member.Config.CheckQuorum ? TermRules.TransferContext : ReadOnlyMemory<byte>.Empty);
        }
    }

    public void CountVote(Message response)
    {
        var isExpected = response.Type switch
        {
            MessageType.VoteResponse => _member.Role == RaftRole.Candidate,
            MessageType.PreVoteResponse => _member.Role == RaftRole.PreCandidate
                && (response.Reject || response.Term == _member.Term + 1),
            _ => throw new InvariantViolatedException($"{response.Type} is not a vote response"),
        };
        if (isExpected)
        {
            RecordVote(response.From, !response.Reject);
        }
    }

    private bool HasUnsyncedVote => _member.Vote != MemberId.None && !_member.Writes.IsTermSynced(_member.HardState);

    /// <summary>A member with an unapplied configuration change does not know which votes it needs.</summary>
    private bool CanCampaign =>
        _member.Role != RaftRole.Leader
        && !_member.Abstains
        && _member.Configuration.IsVoter(_member.Id)
        && !_member.Log.HasUnappliedConfChange();

    private void BecomePreCandidate()
    {
        _member.Become(RaftRole.PreCandidate, _member.Term, MemberId.None);
        RequestVotes(MessageType.PreVote, _member.Term + 1, ReadOnlyMemory<byte>.Empty);
    }

    private void BecomeCandidate(ReadOnlyMemory<byte> context)
    {
        _member.Become(RaftRole.Candidate, _member.Term + 1, MemberId.None);
        _member.VoteFor(_member.Id);
        RequestVotes(MessageType.Vote, _member.Term, context);
    }

    private void RequestVotes(MessageType type, ulong term, ReadOnlyMemory<byte> context)
    {
        _tally = new VoteTally();
        foreach (var voter in _member.Configuration.Voters)
        {
            if (voter != _member.Id)
            {
                _member.Outbox.SendAfterSync(_member.NewMessage(type, voter) with
                {
                    Term = term,
                    Previous = _member.Log.Last,
                    Context = context,
                });
            }
        }

        RecordVote(_member.Id, granted: true);
    }

    private void RecordVote(MemberId voter, bool granted)
    {
        _tally.Record(voter, granted);
        switch (_tally.GetResult(_member.Configuration, _member.Config.Dialect))
        {
            case VoteResult.Won when _member.Role == RaftRole.PreCandidate:
                BecomeCandidate(ReadOnlyMemory<byte>.Empty);
                break;
            case VoteResult.Won:
                _member.Become(RaftRole.Leader, _member.Term, _member.Id);
                Leadership = new LeaderState(_member);
                break;
            case VoteResult.Lost:
                BecomeFollower(_member.Term, MemberId.None);
                break;
            case VoteResult.Pending:
                break;
            default:
                throw new InvariantViolatedException("unknown vote result");
        }
    }
}
