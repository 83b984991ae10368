namespace Netcd.Raft.Progress;

/// <summary>A snapshot of the leader's replication progress for another member.</summary>
/// <param name="Id">The member.</param>
/// <param name="Match">The highest index known to be on that member's disk. 0 until it has responded.</param>
/// <param name="Next">The index of the next entry to send to it.</param>
/// <param name="State">Its replication state.</param>
/// <param name="IsLearner">Whether it is a learner.</param>
/// <param name="IsRecentlyActive">Whether it has responded since the leader's last quorum check, at most two election timeouts ago.</param>
public sealed record MemberProgress(
    MemberId Id, ulong Match, ulong Next, ProgressState State, bool IsLearner, bool IsRecentlyActive)
{
    /// <summary>Whether it has said that it leads only when no other member can.</summary>
    public bool AvoidsLeadership { get; init; }

    /// <summary>Whether its last heartbeat response said that its disk takes no writes.</summary>
    public bool CannotWrite { get; init; }

    /// <summary>The ticks since its last heartbeat response; null before the first.</summary>
    public int? SilentTicks { get; init; }
}
