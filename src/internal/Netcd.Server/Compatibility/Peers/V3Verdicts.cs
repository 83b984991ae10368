namespace Netcd.Server.Compatibility.Peers;

/// <summary>Decides what may be proposed and sent beside a member with <c>--allow-v3-keys</c> (decision 67). Pure.</summary>
internal static class V3Verdicts
{
    /// <summary>No netcd without v3 data runs at version 3.6 unless it is told to, so a silent member blocks no key there.</summary>
    public static bool Accepts(KnownPeers peers, KnownPeer peer, V3Content content) =>
        peer.Support is V3Support.KeepsV3AndUsers or V3Support.Etcd
        || (content == V3Content.Data && peer.Support == V3Support.Unknown && peers.Cluster.Features.LacksV2);

    /// <summary>Returns why the first such entry may not be proposed, or null.</summary>
    /// <remarks>A peer that is merely absent stops nothing while the others are a quorum: the leader protects it when it comes.</remarks>
    public static string? FindRefusal(KnownPeers peers, V3Content content)
    {
        var hasQuorum = peers.IsQuorum(peer => Accepts(peers, peer, content));
        var incapable = peers.Find(peer => !Accepts(peers, peer, content) && (peer.Support != V3Support.Unknown || peer.IsMute))
            ?? peers.Find(peer => !Accepts(peers, peer, content) && !hasQuorum);
        return incapable is { } found ? Describe(found, content) : null;
    }

    /// <summary>Returns whether a peer may be sent an entry that creates a user or a role, or null if that is not known yet.</summary>
    /// <remarks>If no quorum is left without the peers that stop at it, withholding would stop the v2 API too.</remarks>
    public static bool? MayReceiveUsers(KnownPeers peers, KnownPeer peer) =>
        peer.IsMute ? true
        : peer.Support == V3Support.Unknown ? null
        : !LacksV3(peer) || !peers.IsQuorum(static other => !LacksV3(other));

    /// <summary>Returns whether a peer would enforce the users in a snapshot, or null if that is not known yet.</summary>
    public static bool? EnforcesUsers(KnownPeer peer) => peer.Support == V3Support.Unknown || peer.IsBeingProbed ? null : !LacksV3(peer);

    private static bool LacksV3(KnownPeer peer) => peer.Support == V3Support.NetcdWithoutV3;

    private static string Describe(KnownPeer peer, V3Content content)
    {
        var problem = LacksV3(peer) ? "is a netcd that keeps no v3 data, as with --allow-v3-keys" : "has not responded yet";
        return $"etcdserver: not capable: member {peer.Id} at {string.Join(',', peer.Record.PeerUrls)} {problem}; "
            + (content == V3Content.Users
                ? "before the first v3 user or role a quorum must run, and no member as a netcd that does not enforce them"
                : "before the first write of the v3 API a quorum must run, and no member as a netcd that keeps no v3 data");
    }
}

/// <summary>What a member with <c>--allow-v3-keys</c> does not keep.</summary>
internal enum V3Content
{
    Data,
    Users,
}
