using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;

namespace Netcd.Transport.Tests;

/// <summary>A follower without a log. It acknowledges everything, which is enough to give a leader its quorum.</summary>
internal sealed class StubFollower : IPeerReceiver
{
    private readonly List<MessageType> _seen = [];

    public IPeerTransport? Transport { get; set; }

    public ulong LastIndex { get; private set; }

    public bool HasSeen(MessageType type)
    {
        lock (_seen)
        {
            return _seen.Contains(type);
        }
    }

    public bool TryReceive(Message message)
    {
        lock (_seen)
        {
            _seen.Add(message.Type);
        }

        if (RespondTo(message) is { } response)
        {
            Transport?.Send([response]);
        }

        return true;
    }

    public Task ReceiveSnapshotAsync(
        Stream data,
        Func<Message> readMessage,
        Func<Memory<byte>, ValueTask<int>> readBackend,
        CancellationToken cancellationToken) =>
        throw new IOException("no snapshots here");

    public void ReportUnreachable(MemberId member)
    {
    }

    public void ReportConnectionRefused(MemberId member)
    {
    }

    public void ReportSnapshot(MemberId member, bool isReceived)
    {
    }

    public bool IsRemoved(MemberId member) => false;

    public void ReportOwnRemoval()
    {
    }

    private Message? RespondTo(Message message)
    {
        switch (message.Type)
        {
            case MessageType.Append:
                LastIndex = message.Previous.Index + (ulong)message.Entries.Count;
                return ResponseTo(message, MessageType.AppendResponse) with { Previous = new EntryId(Term: 0, LastIndex) };
            case MessageType.Heartbeat:
                return ResponseTo(message, MessageType.HeartbeatResponse) with { Context = message.Context };
            case MessageType.Vote:
                return ResponseTo(message, MessageType.VoteResponse);
            case MessageType.PreVote:
                return ResponseTo(message, MessageType.PreVoteResponse);
            default:
                return null;
        }
    }

    private static Message ResponseTo(Message request, MessageType type) =>
        new() { Type = type, From = request.To, To = request.From, Term = request.Term };
}
