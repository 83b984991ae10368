namespace Netcd.Raft.Messages;

/// <summary>Outgoing messages, separated by whether they promise state that must be persisted first.</summary>
internal sealed class Outbox
{
    /// <summary>The limit on messages that wait while the disk is full. Further ones are dropped, as if lost.</summary>
    private const int WaitingMax = 4096;

    private readonly List<Message> _afterSync = [];
    private List<Message> _beforeSync = [];
    private int _takenCount; // How many after-sync messages were handed out in a Ready. These must not change.

    public bool IsEmpty => _beforeSync.Count == 0 && _afterSync.Count == 0;

    /// <summary>Queues a leader's message.</summary>
    public void Send(Message message) => _beforeSync.Add(message);

    /// <summary>Queues a message that must not be sent until the state is persisted.</summary>
    public void SendAfterSync(Message message)
    {
        if (_afterSync.Count > _takenCount && TryMerge(_afterSync[^1], message) is { } merged)
        {
            _afterSync[^1] = merged;
        }
        else if (_afterSync.Count < WaitingMax)
        {
            _afterSync.Add(message);
        }
    }

    /// <summary>
    /// Returns the queued messages. Before-sync messages are returned once, and the others on each call until <see cref="MarkSent"/>.
    /// </summary>
    /// <param name="isStateUnsaved">
    /// Whether the term and vote are not yet on disk. Then all messages wait, because after a crash this member could reuse the term
    /// for different entries.
    /// </param>
    public (IReadOnlyList<Message> BeforeSync, IReadOnlyList<Message> AfterSync) Take(bool isStateUnsaved)
    {
        IReadOnlyList<Message> beforeSync = [];
        if (isStateUnsaved)
        {
            _beforeSync.ForEach(SendAfterSync);
            _beforeSync.Clear();
        }
        else if (_beforeSync.Count > 0)
        {
            (beforeSync, _beforeSync) = (_beforeSync, []);
        }

        _takenCount = _afterSync.Count;
        return (beforeSync, _afterSync.Count == 0 ? [] : [.. _afterSync]);
    }

    /// <summary>Removes the first <paramref name="count"/> after-sync messages, which have been sent.</summary>
    public void MarkSent(int count)
    {
        _afterSync.RemoveRange(index: 0, count);
        _takenCount = 0;
    }

    /// <summary>Coalesces two consecutive acknowledgements: the higher index implies the lower.</summary>
    private static Message? TryMerge(Message earlier, Message later) =>
        IsAcknowledgement(earlier) && IsAcknowledgement(later) && earlier.To == later.To && earlier.Term == later.Term
            ? later.Previous.Index >= earlier.Previous.Index ? later : earlier
            : null;

    private static bool IsAcknowledgement(Message message) =>
        message is { Type: MessageType.AppendResponse, Reject: false };
}
