using Netcd.Raft;

namespace Netcd.Server.Membership;

/// <summary>
/// Adds, removes and moves members, if the checks allow it or are overridden. A token ends the wait alone: the change may
/// still be done. Thread-safe.
/// </summary>
public interface IMembershipChanges
{
    /// <summary>
    /// Adds a member, which has to be started afterwards. Its ID comes from the URLs and the time. It is a learner, which gets
    /// a vote when it has caught up, where all members know what that is; else a voter, after checks.
    /// </summary>
    /// <param name="peerUrls">Where it will listen.</param>
    /// <param name="isForced">Whether it gets a vote at once and unchecked, as at etcd without its checks.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    ValueTask<MembershipResult> AddAsync(IReadOnlyList<string> peerUrls, bool isForced, CancellationToken cancellationToken);

    /// <summary>Adds a learner, and fails where <see cref="AddAsync"/> would add a voter instead.</summary>
    ValueTask<MembershipResult> AddLearnerAsync(IReadOnlyList<string> peerUrls, CancellationToken cancellationToken);

    /// <summary>Removes a member for good; if it is this one, it ends.</summary>
    /// <param name="member">The member's ID.</param>
    /// <param name="isForced">Whether not to ask if a quorum is left without it.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    ValueTask<MembershipResult> RemoveAsync(MemberId member, bool isForced, CancellationToken cancellationToken);

    /// <summary>Tells the cluster where a member is reached from now on.</summary>
    /// <param name="member">The member's ID.</param>
    /// <param name="peerUrls">Where it listens, or will when it is started again.</param>
    /// <param name="isForced">Whether not to look what listens there, and whether the others are where they should be.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    ValueTask<MembershipResult> UpdateAsync(
        MemberId member, IReadOnlyList<string> peerUrls, bool isForced, CancellationToken cancellationToken);
}
