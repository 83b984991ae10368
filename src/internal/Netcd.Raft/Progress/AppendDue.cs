namespace Netcd.Raft.Progress;

/// <summary>Whether the leader needs to send an append to a follower.</summary>
internal enum AppendDue
{
    No,

    /// <summary>Only if there are entries to send.</summary>
    WithEntries,

    /// <summary>Even without entries, because the commit index advanced or the follower's log position must be probed.</summary>
    EvenIfEmpty,
}
