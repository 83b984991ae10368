namespace Netcd.Raft.Progress;

/// <summary>How a leader replicates the log to a follower.</summary>
public enum ProgressState
{
    /// <summary>One append at a time, until the leader finds where the two logs match.</summary>
    Probe,

    /// <summary>Appends are pipelined without waiting for responses.</summary>
    Replicate,

    /// <summary>The follower needs compacted entries. A snapshot is in flight, and appends are paused.</summary>
    Snapshot,
}
