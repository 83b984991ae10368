using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Compatibility.Versions;
using Netcd.Server.Entries;
using Netcd.Store.V2;

namespace Netcd.Server.Compatibility.Proposing;

/// <summary>Decides whether a v2 entry may be proposed where an etcd 3.6 or later is, or was (decision 58). Thread-safe.</summary>
internal sealed class V2Gate(
    ClusterMembership membership, VersionChoice versionChoice, EtcdReleaseHistory etcdReleases, EtcdMembers etcds, PeerProber prober,
    V2StoreReader store)
{
    /// <summary>Whether a member that has not responded may be such an etcd. Otherwise there is nothing to check.</summary>
    public bool IsActive => versionChoice.Current.Features.LacksV2 || etcds.WithoutV2 is not null
        || membership.Current.Downgrade is not null || EtcdFeatures.Of(etcdReleases.Latest).LacksV2;

    public bool IsWayBackClosed => membership.Current.Features.LacksV2 && V2Rollback.IsClosed(store);

    /// <summary>Why no v2 entry may be proposed, as far as is known; null if one may.</summary>
    /// <remarks>Once rollback to etcd is blocked, a member that is down stops nothing: senders withhold the entries from an etcd.</remarks>
    public string? Refusal =>
        !IsActive || membership.IsAlone ? null
        : etcds.WithoutV2 is { } etcd ? NotCapable($"member {etcd.Id} is etcd {etcd.Release}, which has no v2 API")
        : V2Rollback.IsClosed(store) ? null
        : FindFirstWriteRefusal(prober.Read(), mayHaveEtcds: etcdReleases.Present is not null);

    /// <summary>Like <see cref="Refusal"/>, but before the first write it asks the peers that may have changed.</summary>
    public async ValueTask<string?> FindRefusalAsync(CancellationToken cancellationToken)
    {
        if (IsActive && !V2Rollback.IsClosed(store))
        {
            var skipsAbsent = Refusal is null; // Their probes may take until the timeout.
            var probes =
                from peer in prober.Read().Others
                where (!peer.IsConfirmed || peer.HasReconnected) && !(skipsAbsent && peer.IsAbsent)
                select prober.ProbeAsync(peer.Id);
            await Task.WhenAll(probes).WaitAsync(cancellationToken);
        }

        return Refusal;
    }

    /// <summary>Returns the record that must precede a write, or null if none must.</summary>
    public V2Command? FindMissingRecord()
    {
        if (V2Rollback.IsRecorded(store))
        {
            return null;
        }

        // An etcd 3.5 would store the record and keep its index.
        var aligns = !V2Rollback.HasData(store) && prober.Read().AreAllNetcds;
        return aligns || membership.Current.Features.LacksV2
            ? new V2Command { Method = V2Method.Put, Path = V2Rollback.Key, Value = aligns ? V2Rollback.RequestAlignment(store) : [] }
            : null;
    }

    /// <summary>The write would cut off an etcd. A member that is merely absent is no reason to wait, unless the quorum needs it.</summary>
    private static string? FindFirstWriteRefusal(KnownPeers peers, bool mayHaveEtcds)
    {
        var hasQuorum = peers.IsQuorum(static peer => peer.Program is not null);
        if (peers.Find(peer => peer.Program is null && (!hasQuorum || peer.IsMute || (peer.Record.HasPublished && mayHaveEtcds)))
            is { Record: var unseen })
        {
            return NotCapable(
                $"member {unseen.Id} at {string.Join(',', unseen.PeerUrls)} has not responded yet, and may be an etcd 3.6 or later, "
                + "which has no v2 API; start it as a netcd, or remove it");
        }

        return peers.Cluster.Downgrade is not null && !peers.AreAllNetcds
            ? NotCapable("after a downgrade from 3.6 the members may have different v2 indexes, so the first v2 write needs every "
                + "member to run netcd")
            : null;
    }

    private static string NotCapable(string reason) => $"etcdserver: not capable: {reason}";
}
