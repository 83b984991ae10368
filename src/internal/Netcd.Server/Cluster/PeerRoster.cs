using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Transport;

namespace Netcd.Server.Cluster;

/// <summary>Keeps the transport's peers in sync with the membership. Driver thread only.</summary>
/// <remarks>
/// It does nothing before the first <see cref="Reset"/>, so that replaying the log after a restart does not contact former members.
/// </remarks>
internal sealed class PeerRoster(MemberId self, IPeerTransport peers)
{
    private readonly Dictionary<MemberId, IReadOnlyList<string>> _known = [];
    private bool _isStarted;

    /// <summary>Applies a change. <paramref name="member"/> is the member as it is now, or as it was before its removal.</summary>
    public void Apply(ConfChangeType change, MemberRecord member)
    {
        if (!_isStarted)
        {
            return;
        }

        if (change == ConfChangeType.RemoveMember)
        {
            Remove(member.Id);
        }
        else
        {
            AddOrUpdate(member);
        }
    }

    /// <summary>Replaces all peers after the whole membership was reloaded.</summary>
    public void Reset(ClusterView view)
    {
        if (_isStarted)
        {
            foreach (var removed in _known.Keys.Where(member => !view.Members.ContainsKey(member)).ToList())
            {
                Remove(removed);
            }
        }

        _isStarted = true;

        foreach (var member in view.Members.Values)
        {
            AddOrUpdate(member);
        }
    }

    private void AddOrUpdate(MemberRecord member)
    {
        if (member.Id == self || member.PeerUrls.IsEmpty)
        {
            return;
        }

        if (!_known.TryGetValue(member.Id, out var urls))
        {
            peers.AddPeer(member.Id, member.PeerUrls);
        }
        else if (!urls.SequenceEqual(member.PeerUrls))
        {
            peers.UpdatePeer(member.Id, member.PeerUrls);
        }

        _known[member.Id] = member.PeerUrls;
    }

    private void Remove(MemberId member)
    {
        if (_known.Remove(member))
        {
            peers.RemovePeer(member);
        }
    }
}
