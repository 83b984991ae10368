using Netcd.Raft.Messages;

namespace Netcd.Server.Proposals;

/// <summary>A batch of proposals, from clients and from other members.</summary>
internal sealed class ProposalBatch
{
    private const int SmallCountMax = 15;
    private const int SmallBytesMax = 64 * 1024;

    public List<Proposal> Commands { get; } = [];

    public List<Proposal> ConfChanges { get; } = [];

    /// <summary>Proposals forwarded by members that believe this one is the leader.</summary>
    public List<Message> Forwarded { get; } = [];

    public bool IsEmpty => Commands.Count == 0 && ConfChanges.Count == 0 && Forwarded.Count == 0;

    /// <summary>Whether it is too small to be worth its own messages while a commit runs.</summary>
    public bool IsSmall
    {
        get
        {
            if (ConfChanges.Count > 0 || Commands.Count + Forwarded.Count > SmallCountMax)
            {
                return false;
            }

            var bytes = 0L;
            foreach (var command in Commands)
            {
                bytes += command.Data.Length;
            }

            foreach (var message in Forwarded)
            {
                for (var i = 0; i < message.Entries.Count; i++)
                {
                    bytes += message.Entries[i].Data.Length;
                }
            }

            return bytes <= SmallBytesMax;
        }
    }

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
