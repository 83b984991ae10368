namespace Netcd.Disk.Backend.InPlace;

/// <summary>The outcome of reading a value from the file.</summary>
public enum ValueRead
{
    Done,

    /// <summary>It is not in the page cache.</summary>
    WouldBlock,

    /// <summary>A compaction has removed it, or the file is closed.</summary>
    Gone,
}
