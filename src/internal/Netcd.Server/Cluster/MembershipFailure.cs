namespace Netcd.Server.Cluster;

/// <summary>Why a membership change failed.</summary>
public enum MembershipFailure
{
    /// <summary>The member was already removed, which is permanent.</summary>
    IdRemoved,

    /// <summary>A member with that ID exists: the same URLs were added within the same second.</summary>
    IdExists,

    IdNotFound,

    /// <summary>One of the URLs belongs to another member.</summary>
    PeerUrlExists,

    /// <summary>Only a learner can be promoted.</summary>
    NotLearner,

    /// <summary>The learner has not caught up with the leader.</summary>
    LearnerNotReady,

    /// <summary>The cluster has reached its limit of learners.</summary>
    TooManyLearners,

    /// <summary>No result in time: no leader, no quorum, or another change was pending. The change may still be applied.</summary>
    TimedOut,

    /// <summary>Strict check: too few members have ever started to form the new quorum.</summary>
    NotEnoughStarted,

    /// <summary>Strict check: some members are not reachable, and the change could cost the quorum.</summary>
    Unhealthy,

    /// <summary>URL check: one of the URLs is unreachable, or cannot be a peer URL of this member.</summary>
    BadPeerUrl,

    /// <summary>Strict check: nothing listens at the new URL, and another voter is not at its URL either.</summary>
    UnsafeMove,

    /// <summary>This member is stopping.</summary>
    Stopped,

    /// <summary>The disk is full; nothing can be written.</summary>
    NoSpace,
}
