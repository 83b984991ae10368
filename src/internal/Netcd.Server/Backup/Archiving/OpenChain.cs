using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Archiving;

/// <summary>The chain that a member appends to. Archiver thread only.</summary>
internal sealed class OpenChain(ChainName name, long historyStartMs, ChainHead head)
{
    public ChainName Name => name;

    /// <summary>When the first chain of its history began, in Unix time.</summary>
    public long HistoryStartMs => historyStartMs;

    public ChainHead Head { get; set; } = head;

    /// <summary>Its newest base; null until the first is complete.</summary>
    public (BaseName Name, BaseManifest Manifest)? Base { get; set; }

    /// <summary>The end of the history's last chain, and why it could not go on. Null for the first.</summary>
    public (ArchivePoint From, string Reason)? Gap { get; init; }
}
