using Netcd.Raft.Messages;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Network;

/// <summary>
/// Makes some processes treat proposals as an etcd or a netcd 0.8.0 does: they bind none to a term, and forward those that they get. Each
/// start draws anew, as in an upgrade or a rollback, so a proposal that was meant for one release may reach another.
/// </summary>
internal sealed class OlderReleases(SimulationRandom random)
{
    private readonly Dictionary<SimulatedProcess, bool> _isOlder = [];

    /// <summary>Returns a message as the release of a process sends it.</summary>
    public Message OnSend(SimulatedProcess from, Message message) =>
        message.ChecksProposalTerms && IsOlder(from) ? message with { ChecksProposalTerms = false } : message;

    /// <summary>Returns a message as the release of a process reads it; null for a type that it does not know.</summary>
    public Message? OnArrival(SimulatedProcess at, Message message) =>
        message is { Type: MessageType.Propose, Term: > 0 } && IsOlder(at) ? null : OnSend(at, message);

    private bool IsOlder(SimulatedProcess process)
    {
        if (!_isOlder.TryGetValue(process, out var isOlder))
        {
            _isOlder.Add(process, isOlder = random.Percent(50));
        }

        return isOlder;
    }
}
