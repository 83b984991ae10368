namespace Netcd.Raft.Roles;

/// <summary>A member's role in the current term (Raft §5.1).</summary>
public enum RaftRole
{
    Follower,

    /// <summary>Runs a pre-vote before incrementing the term (3.4 dialect, thesis §9.6).</summary>
    PreCandidate,

    Candidate,
    Leader,
}
