namespace Netcd.Raft.Roles;

/// <summary>Why a member has started an election.</summary>
public enum CampaignReason
{
    /// <summary>It heard from no leader for an election timeout.</summary>
    Timeout,

    /// <summary>The leader's process seems to have exited.</summary>
    LeaderSuspected,

    /// <summary>The leader was removed from the cluster.</summary>
    LeaderRemoved,

    /// <summary>The leader has transferred the leadership to it.</summary>
    Transfer,
}
