using Netcd.Disk.Files;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Simulation.Checks;
using Netcd.Simulation.Disk;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Network;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Bugs;

/// <summary>A member takes a proposal that it has not met for lost, although a snapshot has made it skip entries.</summary>
internal sealed class RepeatAfterSnapshot : PlantedBug
{
    private readonly List<Unmet> _unmet = [];

    public override IReadOnlyList<Rule> DetectedBy => [Rule.RequestsApplyOnce];

    /// <summary>Needs a follower whose proposals are committed while it hears nothing, and a later election.</summary>
    public override IReadOnlyList<FaultKind> Faults => [FaultKind.LeftBehind];

    public override IEnumerable<Message> OnSend(HostNetwork network, SimulatedTransport from, Message message)
    {
        if (message is { Type: MessageType.Propose, Term: > 0 })
        {
            _unmet.AddRange(message.Entries.Select(entry => new Unmet(from.Process, message.Term, entry)));
        }

        if (message.Type != MessageType.HeartbeatResponse || from.Process.Driver is not { Node: var node })
        {
            return [message];
        }

        // The member itself repeats those that were lost without a snapshot.
        Predicate<Unmet> seemsLost = one => one.Process == from.Process && one.Term < node.LastApplied.Term;
        Entry[] repeated = [.. _unmet.FindAll(seemsLost).Where(one => one.IsBeforeSnapshot).Select(one => one.Entry)];
        _unmet.RemoveAll(seemsLost);
        return repeated.Length == 0 ? [message] : [message, message with { Type = MessageType.Propose, Entries = repeated }];
    }

    public override IEnumerable<Message> OnArrival(HostNetwork network, SimulatedTransport at, Message message)
    {
        if (message.Type == MessageType.Append)
        {
            _unmet.RemoveAll(one =>
                one.Process == at.Process && message.Entries.Any(entry => entry.Data.Span.SequenceEqual(one.Entry.Data.Span)));
        }

        return [message];
    }

    public override void OnSync(SimulatedDisk disk, IFile file, int writtenBytes)
    {
        file.Sync();
        if (disk.Process.Driver is { Node.IsRestoring: true })
        {
            _unmet.FindAll(one => one.Process == disk.Process).ForEach(one => one.IsBeforeSnapshot = true);
        }
    }

    private sealed record Unmet(SimulatedProcess Process, ulong Term, Entry Entry)
    {
        public bool IsBeforeSnapshot { get; set; }
    }
}

/// <summary>A member ignores the term of a proposal, and so appends or forwards it after that term has ended.</summary>
internal sealed class IgnoredProposalTerm : PlantedBug
{
    public override IReadOnlyList<Rule> DetectedBy => [Rule.RequestsApplyOnce];

    /// <summary>Needs a leader that is deposed while proposals wait in its sockets.</summary>
    public override IReadOnlyList<FaultKind> Faults => [FaultKind.Freeze, FaultKind.Restart];

    public override IEnumerable<Message> OnArrival(HostNetwork network, SimulatedTransport at, Message message) =>
        [message.Type == MessageType.Propose ? message with { Term = 0 } : message];
}
