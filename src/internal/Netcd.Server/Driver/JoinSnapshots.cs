using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Raft.Roles;
using Netcd.Server.Cluster;
using Netcd.Server.Snapshots;

namespace Netcd.Server.Driver;

/// <summary>Makes a leader send its state to a member with an empty log, instead of the whole log (decision 40). Driver only.</summary>
/// <remarks>
/// A new member proposes its name as soon as it hears of a leader, and serves once it has applied that entry. If the snapshot covered the
/// entry, an etcd would wait 7 s before it tries again. So the proposal is deferred until the snapshot's index is fixed.
/// </remarks>
internal sealed class JoinSnapshots(RaftNode node, ClusterMembership membership, RaftLogRetention log, SnapshotTransfers transfers)
{
    private readonly List<Message> _deferred = []; // At most one for each member.

    public void BeforeStep(Message message)
    {
        // After a swap or an upgrade, a member with only the entries of a bootstrap rejects those too (decision 87).
        if (message is { Type: MessageType.AppendResponse, Reject: true } and ({ RejectHint: 0 } or { Previous.Index: 1 })
            && node.Role == RaftRole.Leader)
        {
            log.DiscardThrough(index: 1); // Raft sends a snapshot to a follower that lacks a discarded entry.
        }
    }

    /// <summary>Keeps the first proposal of a member whose snapshot has yet to begin.</summary>
    public bool TryDefer(Message proposal)
    {
        if (!AwaitsSnapshot(proposal.From) || HasDeferred(proposal.From))
        {
            return false;
        }

        _deferred.Add(proposal);
        return true;
    }

    /// <summary>Passes on the proposals that no snapshot can cover any more.</summary>
    public void Tick()
    {
        for (var i = _deferred.Count - 1; i >= 0; i--)
        {
            if (!AwaitsSnapshot(_deferred[i].From))
            {
                node.Step(_deferred[i]);
                _deferred.RemoveAt(i);
            }
        }
    }

    private bool HasDeferred(MemberId member) => _deferred.Exists(proposal => proposal.From == member);

    private bool AwaitsSnapshot(MemberId member) =>
        membership.Current.Members.GetValueOrDefault(member) is { IsStarted: false } && !transfers.IsSendingTo(member) && HasNoLog(member);

    /// <remarks>Only a leader has any progress.</remarks>
    private bool HasNoLog(MemberId member) => node.Progress().Any(follower => follower.Id == member && follower.Match == 0);
}
