using System.Collections.Immutable;
using Netcd.Raft;
using Netcd.Server.Options;

namespace Netcd.Server.Cluster;

/// <summary>Keeps the settings that the other members have last reported, also while they are down. Thread-safe.</summary>
internal sealed class PeerSettings(ClusterMembership membership, SharedSettings own)
{
    private readonly Lock _gate = new();
    private volatile ImmutableDictionary<MemberId, SharedSettings> _reported = [];

    public SharedSettings Own => own;

    /// <summary>This member's, and those of the current members that have reported any.</summary>
    public IEnumerable<SharedSettings> All => membership.Current.Members.Keys.Select(Of).OfType<SharedSettings>().Prepend(own);

    /// <summary>Returns null for a member that has reported none: an etcd, an older netcd, or one that was not reached yet.</summary>
    public SharedSettings? Of(MemberId id) => id == membership.Id ? own : _reported.GetValueOrDefault(id);

    /// <param name="peer">A member that has responded.</param>
    /// <param name="settings">What it has reported; null for nothing.</param>
    public void Record(MemberId peer, SharedSettings? settings)
    {
        using var scope = _gate.EnterScope();
        var current = _reported.RemoveRange(_reported.Keys.Where(id => !membership.Current.Members.ContainsKey(id)));
        _reported = settings is null ? current.Remove(peer) : current.SetItem(peer, settings);
    }
}
