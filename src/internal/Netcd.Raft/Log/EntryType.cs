namespace Netcd.Raft.Log;

/// <summary>The type of an entry's data. The values are those of etcd's raftpb.</summary>
public enum EntryType
{
    /// <summary>A state machine command, or empty for a new leader's no-op entry.</summary>
    Normal = 0,

    /// <summary>A single-member configuration change.</summary>
    ConfChange = 1,
}
