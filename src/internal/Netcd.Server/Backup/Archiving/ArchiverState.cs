namespace Netcd.Server.Backup.Archiving;

/// <summary>What a member's archiver does. Decision 60 has the transitions.</summary>
public enum ArchiverState
{
    /// <summary>Another member writes.</summary>
    Following,

    /// <summary>It looks for the end of its cluster's timeline, and claims it.</summary>
    Searching,

    /// <summary>It appends to a new chain, which restores nothing until its first base is complete.</summary>
    UploadingBase,

    /// <summary>It appends to a chain that has a base.</summary>
    Appending,
}
