using Netcd.Raft.Messages;

namespace Netcd.Raft.Roles;

/// <summary>Keeps a member that has lost its log from breaking the promises that were in it (decision 72).</summary>
/// <remarks>
/// It is silent until every other voter has reported its term, and then begins a later one. It has promised nothing in that term, and no
/// leader of that term counts on its old entries. It votes again once it has applied an entry from such a leader.
/// </remarks>
internal sealed class Abstention(RaftNodeState member, IEnumerable<MemberId> polledVoters)
{
    /// <summary>Every etcd and netcd rejects a pre-vote of the first term, and names its own term.</summary>
    private const ulong FirstTerm = 1;

    private readonly SortedSet<MemberId> _unheard = member.Term == 0 ? [.. polledVoters] : [];
    private ulong _highestTerm;
    private ulong _safeTerm = member.Term; // 0 until all are heard. After a restart, the stored term is at least as high.

    public bool IsPolling => _safeTerm == 0;

    /// <summary>The voters whose term is still unknown.</summary>
    public IReadOnlyCollection<MemberId> Unheard => _unheard;

    public bool IsOver => !IsPolling && member.Log.LastApplied.Term >= _safeTerm;

    public void Poll()
    {
        foreach (var voter in _unheard)
        {
            member.Outbox.Send(member.NewMessage(MessageType.PreVote, voter) with { Term = FirstTerm });
        }
    }

    /// <summary>Handles any message during the poll. Returns the term to begin, once it is known.</summary>
    public ulong? Hear(Message message)
    {
        if (message.Type == MessageType.PreVote)
        {
            // Another member may be polling too.
            member.Outbox.Send(member.NewMessage(MessageType.PreVoteResponse, message.From) with { Term = FirstTerm, Reject = true });
        }

        if (message.Type != MessageType.PreVoteResponse || !_unheard.Remove(message.From))
        {
            return null;
        }

        _highestTerm = Math.Max(_highestTerm, message.Term);
        return _unheard.Count == 0 ? _safeTerm = _highestTerm + 1 : null;
    }
}
