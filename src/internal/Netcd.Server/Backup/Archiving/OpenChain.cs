using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Archiving;

/// <summary>A chain that a member may append to.</summary>
internal sealed class OpenChain(ChainName name, long historyStartMs, ChainHead head)
{
    public ChainName Name => name;

    /// <summary>When the first chain of its timeline began, in Unix time.</summary>
    public long HistoryStartMs => historyStartMs;

    public ChainHead Head { get; set; } = head;

    /// <summary>The end of the timeline that the member has found. For a new chain, that lies in the one before.</summary>
    public EntryMark From { get; init; } = head.Last.Mark;

    /// <summary>The time of that end, by the clock that wrote it.</summary>
    public long FromMs { get; init; } = head.Last.TimeMs;

    /// <summary>Its newest base; null until the first is complete.</summary>
    public (BaseName Name, BaseManifest Manifest)? Base { get; set; }

    /// <summary>The end of the timeline's last chain, and why it could not go on. Null for the first, and after a change of key.</summary>
    public (ArchivePoint From, string Reason)? Gap { get; init; }
}
