using Netcd.Raft.Messages;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Network;

namespace Netcd.Simulation.Bugs;

/// <summary>The leader forgets that a snapshot has arrived, and the follower's acknowledgement of it is lost.</summary>
internal sealed class ForgottenSnapshot : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.OneSnapshot];

    public override IReadOnlyList<FaultKind> Faults => [FaultKind.LeftBehind];

    public override bool OnSnapshotReport(bool isReceived) => false;

    public override IEnumerable<Message> OnSend(HostNetwork network, SimulatedTransport from, Message message) =>
        message is { Type: MessageType.AppendResponse, Reject: false }
        && from.Process.Driver?.Node.Compacted.Index == message.Previous.Index
            ? []
            : [message];
}

/// <summary>An entry that is read from the WAL gets the data of the record before it.</summary>
internal sealed class WrongRecord : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.OneEntryAtAPlace];

    public override IReadOnlyList<FaultKind> Faults => [FaultKind.LeftBehind];

    public override IEnumerable<Message> OnSend(HostNetwork network, SimulatedTransport from, Message message) =>
        from.IsFromWal(message) && message.Entries is [var first, var second, ..]
            ? [message with { Entries = [first, second with { Data = first.Data }] }]
            : [message];
}

/// <summary>Where a term begins, the WAL yields the entry of the term before, which a new leader has overwritten.</summary>
internal sealed class OverwrittenTerm : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.CommittedEntriesStay, Rule.OneEntryAtAPlace];

    public override IReadOnlyList<FaultKind> Faults => [FaultKind.LeftBehind, FaultKind.LeaderCrashes];

    public override IEnumerable<Message> OnSend(HostNetwork network, SimulatedTransport from, Message message) =>
        from.IsFromWal(message) && message.Entries[0] is var first && first.Term > message.Previous.Term && message.Previous.Term > 0
            ? [message with { Entries = [first with { Id = first.Id with { Term = message.Previous.Term } }] }]
            : [message];
}
