using Netcd.Mvcc.Commands;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Network;

namespace Netcd.Simulation.Bugs;

/// <summary>The leader counts a follower toward the quorum as soon as it has sent the entry.</summary>
internal sealed class EarlyQuorum : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.CommittedEntriesStay];

    public override IEnumerable<Message> OnSend(HostNetwork network, SimulatedTransport from, Message message)
    {
        if (message is { Type: MessageType.Append, Entries: [.., var last] })
        {
            var counted = ForgedMessages.ResponseTo(message, MessageType.AppendResponse) with { Previous = new EntryId(0, last.Index) };
            from.Process.After(TimeSpan.Zero, () => from.Receiver.TryReceive(counted));
        }

        return [message];
    }

    public override IEnumerable<Message> OnArrival(HostNetwork network, SimulatedTransport at, Message message) =>
        [ForgedMessages.ClampCommit(at, message)];
}

/// <summary>A follower acknowledges entries before it has written them.</summary>
internal sealed class EarlyAcknowledgement : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.PromisesOutliveCrashes];

    public override IEnumerable<Message> OnArrival(HostNetwork network, SimulatedTransport at, Message message)
    {
        if (message is { Type: MessageType.Append, Entries: [.., var last] }
            && at.Process.Driver is { Node: var node }
            && message.Term == node.Term
            && message.Previous.Index >= node.Compacted.Index
            && message.Previous.Index <= node.Last.Index
            && node.TermAt(message.Previous.Index) == message.Previous.Term
            && at.HostOf(message.From) is { } leader)
        {
            network.Transmit(
                at, leader, ForgedMessages.ResponseTo(message, MessageType.AppendResponse) with { Previous = new EntryId(0, last.Index) });
        }

        return [ForgedMessages.ClampCommit(at, message)];
    }
}

/// <summary>A member grants a vote that it should reject.</summary>
internal sealed class SecondVote : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.OneVoteInATerm];

    public override IEnumerable<Message> OnSend(HostNetwork network, SimulatedTransport from, Message message) =>
        [message.Type == MessageType.VoteResponse ? message with { Reject = false } : message];
}

/// <summary>
/// Commits an entry of an earlier term as soon as a majority has it (figure 8 of the Raft paper). The leader sends entries of earlier
/// terms in separate messages, which Raft allows.
/// </summary>
internal sealed class CommitByCounting(SimulationRandom random) : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.CommittedEntriesStay];

    /// <summary>Needs four short-lived leaders in a row that exchange few messages.</summary>
    public override IReadOnlyList<FaultKind> Faults => [FaultKind.LeaderCrashes];

    public override IEnumerable<Message> OnSend(HostNetwork network, SimulatedTransport from, Message message)
    {
        if (message.Type != MessageType.Append || from.Process.Driver is not { Node: var node })
        {
            return [message];
        }

        var earlier = message.Entries.TakeWhile(entry => entry.Term < message.Term).ToArray();
        if (earlier.Length < message.Entries.Count && (earlier.Length > 0 || random.Percent(75)))
        {
            message = message with { Entries = earlier };
        }

        ulong[] matchIndexes =
            [.. node.Progress().Where(other => !other.IsLearner).Select(other => other.Match).Append(node.Last.Index).Order()];
        var majority = matchIndexes[(matchIndexes.Length - 1) / 2];
        return [majority > message.Commit && node.TermAt(majority) < node.Term ? message with { Commit = majority } : message];
    }
}

/// <summary>Followers receive an empty entry instead of a configuration change.</summary>
internal sealed class LostConfChange : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.EqualStores, Rule.SameEvents];

    public override IEnumerable<Message> OnArrival(HostNetwork network, SimulatedTransport at, Message message) =>
        [ForgedMessages.WithoutData(message, entry => entry.Type == EntryType.ConfChange)];
}

/// <summary>A follower occasionally receives an empty entry instead of a command.</summary>
internal sealed class LostCommand(SimulationRandom random) : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.EqualStores, Rule.SameEvents];

    public override IEnumerable<Message> OnArrival(HostNetwork network, SimulatedTransport at, Message message) =>
        [ForgedMessages.WithoutData(message, _ => random.Percent(1))];
}

/// <summary>Followers receive an empty entry instead of a v3 compaction.</summary>
internal sealed class LostCompaction : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.EqualStores];

    public override IEnumerable<Message> OnArrival(HostNetwork network, SimulatedTransport at, Message message) =>
        [ForgedMessages.WithoutData(message, entry =>
            entry.Type == EntryType.Normal && V3CommandCodec.Decode(entry.Data) is V3Command.Compaction)];
}

/// <summary>The leader assumes that its heartbeats are acknowledged, so it serves reads without confirming its leadership.</summary>
internal sealed class UnconfirmedRead : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.TrueReads];

    /// <summary>Needs a partitioned leader, a newly elected one, and a reader on the old leader's side.</summary>
    public override IReadOnlyList<FaultKind> Faults => [FaultKind.Partition];

    public override IEnumerable<Message> OnSend(HostNetwork network, SimulatedTransport from, Message message)
    {
        if (message.Type == MessageType.Heartbeat)
        {
            var response = ForgedMessages.ResponseTo(message, MessageType.HeartbeatResponse) with { Context = message.Context };
            from.Process.After(TimeSpan.Zero, () => from.Receiver.TryReceive(response));
        }

        return [message];
    }
}

/// <summary>Builds forged Raft messages.</summary>
internal static class ForgedMessages
{
    public static Message ResponseTo(Message request, MessageType type) => new()
    {
        Type = type,
        From = request.To,
        To = request.From,
        Term = request.Term,
    };

    /// <summary>
    /// Caps the commit index of a heartbeat at the recipient's last index. The recipient would detect a higher one as invalid, and the
    /// bug would never become visible to clients.
    /// </summary>
    public static Message ClampCommit(SimulatedTransport at, Message message) =>
        message.Type == MessageType.Heartbeat && at.Process.Driver is { Node.Last.Index: var last } && message.Commit > last
            ? message with { Commit = last }
            : message;

    public static Message WithoutData(Message message, Predicate<Entry> isLost) =>
        message.Type == MessageType.Append && message.Entries.Any(entry => isLost(entry))
            ? message with
            {
                Entries = [.. message.Entries.Select(entry => isLost(entry) || entry.Data.IsEmpty
                    ? new Entry { Type = EntryType.Normal, Id = entry.Id }
                    : entry)],
            }
            : message;
}
