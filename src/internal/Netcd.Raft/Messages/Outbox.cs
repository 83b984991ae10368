namespace Netcd.Raft.Messages;

/// <summary>Outgoing messages. One that promises state waits until the write that has this state is synced.</summary>
internal sealed class Outbox
{
    /// <summary>The limit on messages that wait for the disk. Further ones are dropped, as if lost.</summary>
    private const int WaitingMax = 4096;

    private readonly List<Message> _promises = []; // Their state is in no write yet.
    private readonly Queue<(Message Message, long Write)> _waiting = [];
    private List<Message> _ready = [];

    public bool IsEmpty => _ready.Count == 0 && _promises.Count == 0;

    /// <summary>Queues a message that promises nothing about this member's disk.</summary>
    public void Send(Message message) => _ready.Add(message);

    /// <summary>Queues a message that must not be sent until the present log, term and vote are synced.</summary>
    public void SendAfterSync(Message message) => Add(_promises, message);

    /// <summary>Returns the messages that may be sent now.</summary>
    /// <param name="unsyncedWrite">The number of the last write that is still to be synced; null if the present state is durable.</param>
    /// <param name="isTermSynced">
    /// If not, a leader's messages wait too, because after a crash this member could reuse the term for different entries.
    /// </param>
    public IReadOnlyList<Message> Take(long? unsyncedWrite, bool isTermSynced)
    {
        if (!isTermSynced)
        {
            _promises.AddRange(_ready.Where(static message => message.Type.IsFromLeader()));
            _ready.RemoveAll(static message => message.Type.IsFromLeader());
        }

        foreach (var promise in _promises)
        {
            if (unsyncedWrite is not { } write)
            {
                Add(_ready, promise);
            }
            else if (_waiting.Count < WaitingMax)
            {
                _waiting.Enqueue((promise, write));
            }
        }

        _promises.Clear();
        if (_ready.Count == 0)
        {
            return [];
        }

        var taken = _ready;
        _ready = [];
        return taken;
    }

    /// <summary>Releases the messages that wait for a write, or for an earlier one.</summary>
    /// <param name="write">The number of the write that is synced.</param>
    /// <param name="term">The current term. An earlier term's acknowledgement is dropped: its entries may have been overwritten.</param>
    public void OnSynced(long write, ulong term)
    {
        while (_waiting.TryPeek(out var next) && next.Write <= write)
        {
            _waiting.Dequeue();
            if (!IsAcknowledgement(next.Message) || next.Message.Term == term)
            {
                Add(_ready, next.Message);
            }
        }
    }

    /// <summary>Adds a message, and coalesces two consecutive acknowledgements: the higher index implies the lower.</summary>
    private static void Add(List<Message> messages, Message later)
    {
        if (messages is not [.., var earlier] || !IsAcknowledgement(earlier) || !IsAcknowledgement(later)
            || earlier.To != later.To || earlier.Term != later.Term)
        {
            messages.Add(later);
        }
        else if (later.Previous.Index >= earlier.Previous.Index)
        {
            messages[^1] = later;
        }
    }

    private static bool IsAcknowledgement(Message message) =>
        message is { Type: MessageType.AppendResponse, Reject: false };
}
