using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;
using Netcd.Store.V2;

namespace Netcd.Server.Proposals;

/// <summary>Decides whether a v2 entry may be proposed where an etcd 3.6 or later is, or was (decision 58). Thread-safe.</summary>
internal sealed class V2Gate(
    ClusterMembership membership, PlayedVersion played, EtcdReleaseHistory etcdReleases, PeerCapabilities peers, V2StoreReader store)
{
    /// <summary>Whether a member that has not responded may be such an etcd. Otherwise there is nothing to check.</summary>
    public bool IsActive => played.Current.Features.LacksV2 || peers.EtcdWithoutV2 is not null
        || membership.Current.Downgrade is not null || EtcdFeatures.Of(etcdReleases.Latest).LacksV2;

    public bool IsWayBackClosed => membership.Current.Features.LacksV2 && V2WayBack.IsClosed(store);

    /// <summary>Why no v2 entry may be proposed, as far as is known; null if one may.</summary>
    /// <remarks>Once the way back is closed, a member that is down stops nothing: senders withhold the entries from an etcd.</remarks>
    public ProposalResult.Failed? Refusal =>
        !IsActive || membership.IsAlone ? null
        : peers.EtcdWithoutV2 is { } etcd ? NotCapable($"member {etcd.Id} is etcd {etcd.Release}, which has no v2 API")
        : !V2WayBack.IsClosed(store) && peers.FindUnseen() is { } unseen
            ? NotCapable(
                $"member {unseen.Id} at {string.Join(',', unseen.PeerUrls)} has not responded yet, and may be an etcd 3.6 or later, "
                + "which has no v2 API; start it as a netcd, or remove it")
        : membership.Current.Downgrade is not null && !V2WayBack.IsClosed(store) && !peers.AreAllCurrentNetcds()
            ? NotCapable("after a downgrade from 3.6 the members may have different v2 indexes, so the first v2 write needs every "
                + "member to be netcd 0.2.0 or later")
        : null;

    /// <summary>Like <see cref="Refusal"/>, but before the first write it asks the peers that may have changed.</summary>
    public async ValueTask<ProposalResult.Failed?> FindRefusalAsync(CancellationToken cancellationToken)
    {
        if (IsActive && !V2WayBack.IsClosed(store))
        {
            await peers.RefreshAsync(skipsAbsent: Refusal is null).WaitAsync(cancellationToken);
        }

        return Refusal;
    }

    /// <summary>Returns the record that must precede a write, or null if none must.</summary>
    public V2Command? FindMissingRecord()
    {
        if (V2WayBack.IsRecorded(store))
        {
            return null;
        }

        // An etcd 3.5 or an older netcd would store the record and keep its index.
        var aligns = !V2WayBack.HasData(store) && peers.AreAllCurrentNetcds();
        return aligns || membership.Current.Features.LacksV2
            ? new V2Command { Method = V2Method.Put, Path = V2WayBack.Key, Value = aligns ? V2WayBack.RequestAlignment(store) : [] }
            : null;
    }

    private static ProposalResult.Failed NotCapable(string reason) => new($"etcdserver: not capable: {reason}") { IsRefusal = true };
}
