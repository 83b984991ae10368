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
