using Netcd.Raft.Log;
using Netcd.Raft.Messages;

namespace Netcd.Raft.Roles;

/// <summary>Forwards a follower's proposals, batched into one message, and its read index requests to the leader.</summary>
internal sealed class LeaderForwarder(RaftNodeState member)
{
    private readonly List<Entry> _proposals = [];
    private ulong _term; // That of the queued proposals.

    public bool HasProposals => _proposals.Count > 0;

    /// <summary>Creates an entry that has no term or index yet.</summary>
    public static Entry NewEntry(EntryType type, ReadOnlyMemory<byte> data) =>
        new() { Type = type, Id = EntryId.Zero, Data = data };

    /// <summary>Queues a proposal for the next <see cref="SendProposals"/>.</summary>
    /// <param name="type">The type of its entry.</param>
    /// <param name="data">The data of its entry.</param>
    /// <param name="term">The only term in which it may be appended, or 0 for any.</param>
    public void Propose(EntryType type, ReadOnlyMemory<byte> data, ulong term)
    {
        if (term != _term)
        {
            SendProposals();
            _term = term;
        }

        _proposals.Add(NewEntry(type, data));
    }

    /// <summary>Sends the queued proposals. Without a leader they are dropped, just as if they were sent to a dead one.</summary>
    public void SendProposals()
    {
        for (var first = 0; first < _proposals.Count;)
        {
            var count = CountFitting(first);
            Send(new Message
            {
                Type = MessageType.Propose,
                From = member.Id,
                Term = _term,
                Entries = _proposals.GetRange(first, count),
            });
            first += count;
        }

        _proposals.Clear();
    }

    /// <summary>Requests a read index from the leader.</summary>
    public void ReadIndex(ReadOnlyMemory<byte> context) => Send(new Message
    {
        Type = MessageType.ReadIndex,
        From = member.Id,
        Entries = [NewEntry(EntryType.Normal, context)],
    });

    /// <summary>Requests a leadership transfer. As in etcd, the From field holds the target.</summary>
    public void TransferTo(MemberId target) =>
        Send(member.NewMessage(MessageType.TransferLeader, member.Leader) with { From = target });

    private void Send(Message message)
    {
        if (member.Leader != MemberId.None && member.Leader != member.Id)
        {
            member.Outbox.Send(message with { To = member.Leader, History = member.History });
        }
    }

    private int CountFitting(int first)
    {
        var count = 0;
        for (long bytes = 0; first + count < _proposals.Count; count++)
        {
            bytes += _proposals[first + count].Data.Length;
            if (count > 0 && bytes > member.Config.AppendBytesMax)
            {
                break;
            }
        }

        return count;
    }
}
