namespace Netcd.Raft.Membership;

/// <summary>The type of a configuration change. The values are those of etcd's raftpb.</summary>
public enum ConfChangeType
{
    /// <summary>Adds a voter, or promotes a learner.</summary>
    AddMember = 0,

    RemoveMember = 1,

    /// <summary>Changes only attributes that Raft ignores, such as a member's peer URLs.</summary>
    UpdateMember = 2,

    /// <summary>Adds a non-voting member that receives the log (thesis §4.2.1).</summary>
    AddLearner = 3,
}
