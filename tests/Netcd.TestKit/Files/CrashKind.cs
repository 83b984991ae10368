namespace Netcd.TestKit.Files;

/// <summary>How a simulated crash affects file data and directory entries that were not synced.</summary>
public enum CrashKind
{
    /// <summary>The process dies but the OS keeps running, so all writes survive.</summary>
    KillProcess,

    /// <summary>A power failure that loses all unsynced writes.</summary>
    LoseUnsynced,

    /// <summary>A power failure with torn writes: a random subset of the unsynced sectors reaches the disk.</summary>
    TearSectors,
}
