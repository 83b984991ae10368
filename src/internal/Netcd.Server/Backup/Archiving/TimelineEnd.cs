using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Archiving;

/// <summary>The newest chain of a timeline, as the bucket has it.</summary>
/// <param name="Name">The chain.</param>
/// <param name="Chain">Its end and its newest base; null if no base of it can be read, as after a change of key.</param>
/// <param name="Fault">Why it cannot be continued; null if it can.</param>
internal sealed record TimelineEnd(ChainName Name, OpenChain? Chain, ArchiveException? Fault)
{
    /// <summary>Reads it. It blocks.</summary>
    /// <param name="archive">The archive.</param>
    /// <param name="bases">The bases of one timeline, oldest first; at least one.</param>
    public static TimelineEnd Read(ArchiveStore archive, IReadOnlyList<BaseName> bases)
    {
        var newest = bases[^1].Chain;
        ArchiveException? fault = null;
        if (archive.FindUsable(bases.Where(name => name.Chain == newest).Reverse(), found => fault ??= found) is not var (name, manifest))
        {
            return new TimelineEnd(newest, Chain: null, fault);
        }

        var (head, damage) = archive.ReadHead(newest, manifest.Head);
        var chain = new OpenChain(newest, manifest.HistoryStartMs, head) { Base = (name, manifest) };
        return new TimelineEnd(newest, chain, damage is null ? null : new ArchiveException(damage));
    }
}
