namespace Netcd.Raft.Roles;

/// <summary>The action to take on a message, based on its term.</summary>
internal enum TermAction
{
    Process,

    /// <summary>Become a follower in its term, then process it.</summary>
    RaiseTerm,

    Ignore,

    /// <summary>Do not process it, but send the current term to the deposed leader.</summary>
    NotifyStaleLeader,

    /// <summary>Do not process it, but send the candidate a rejection with the current term.</summary>
    RejectVote,
}
