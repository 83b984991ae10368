using Netcd.Raft.Messages;

namespace Netcd.Server.Proposals;

/// <summary>The work that arrived while the driver was busy.</summary>
internal sealed class InboxBatch
{
    public ProposalBatch Proposals { get; set; } = new();

    /// <summary>Messages from other members, except proposals.</summary>
    public List<Message> Messages { get; } = [];

    /// <summary>The linearizable reads.</summary>
    public List<PendingRead> Readers { get; } = [];

    public List<Action> Calls { get; } = [];

    public bool Tick { get; set; }

    public bool Stop { get; set; }

    /// <summary>Whether the batch has any work. Proposals count only if <paramref name="withProposals"/> is true.</summary>
    public bool HasWork(bool withProposals) =>
        Messages.Count > 0 || Readers.Count > 0 || Calls.Count > 0 || Tick || Stop
        || (withProposals && !Proposals.IsEmpty);

    public void Clear()
    {
        Proposals.Clear();
        Messages.Clear();
        Readers.Clear();
        Calls.Clear();
        Tick = Stop = false;
    }
}
