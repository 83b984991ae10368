using Netcd.Raft.Messages;

namespace Netcd.Server.Proposals;

/// <summary>A batch of proposals, from clients and from other members.</summary>
internal sealed class ProposalBatch
{
    public List<Proposal> Commands { get; } = [];

    public List<Proposal> ConfChanges { get; } = [];

    /// <summary>Proposals forwarded by members that believe this one is the leader.</summary>
    public List<Message> Forwarded { get; } = [];

    public bool IsEmpty => Commands.Count == 0 && ConfChanges.Count == 0 && Forwarded.Count == 0;

    public void Clear()
    {
        Commands.Clear();
        ConfChanges.Clear();
        Forwarded.Clear();
    }

    /// <summary>Inserts the proposals of <paramref name="earlier"/> before these.</summary>
    public void Prepend(ProposalBatch earlier)
    {
        Commands.InsertRange(0, earlier.Commands);
        ConfChanges.InsertRange(0, earlier.ConfChanges);
        Forwarded.InsertRange(0, earlier.Forwarded);
    }
}
