using Netcd.Raft;
using Netcd.Server.Cluster;

namespace Netcd.Server.Membership;

/// <summary>
/// Adds, removes and updates members, if the safety checks pass or are overridden. Cancellation only ends the wait: the change may
/// still be applied. Thread-safe.
/// </summary>
public interface IMembershipChanges
{
    /// <summary>Whether this member is connected to a quorum of the voters.</summary>
    bool IsQuorumConnected { get; }

    /// <summary>
    /// Adds a member, which must then be started. Its ID is derived from the URLs and the time. If all members support learners, it
    /// joins as one and is promoted when it has caught up. Otherwise it joins as a voter, after safety checks.
    /// </summary>
    /// <param name="peerUrls">Its peer URLs.</param>
    /// <param name="isForced">Whether to add it as a voter at once, like etcd with its checks disabled.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    ValueTask<MembershipResult> AddAsync(IReadOnlyList<string> peerUrls, bool isForced, CancellationToken cancellationToken);

    /// <summary>Adds a learner, and fails where <see cref="AddAsync"/> would add a voter instead.</summary>
    ValueTask<MembershipResult> AddLearnerAsync(IReadOnlyList<string> peerUrls, CancellationToken cancellationToken);

    /// <summary>Removes a member permanently. If it is this member, it stops.</summary>
    /// <param name="member">The member's ID.</param>
    /// <param name="isForced">Whether to skip the check that a quorum remains.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    ValueTask<MembershipResult> RemoveAsync(MemberId member, bool isForced, CancellationToken cancellationToken);

    /// <summary>Changes a member's peer URLs.</summary>
    /// <param name="member">The member's ID.</param>
    /// <param name="peerUrls">The URLs on which it listens, or will after a restart.</param>
    /// <param name="isForced">Whether to skip checking what listens at those URLs, and whether the other members are at theirs.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    ValueTask<MembershipResult> UpdateAsync(
        MemberId member, IReadOnlyList<string> peerUrls, bool isForced, CancellationToken cancellationToken);
}
