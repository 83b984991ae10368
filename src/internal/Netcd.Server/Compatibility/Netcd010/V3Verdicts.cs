using Netcd.Server.Compatibility.Peers;

namespace Netcd.Server.Compatibility.Netcd010;

/// <summary>Decides what may be proposed and sent beside a netcd that stops at v3 data or users (decision 67). Pure.</summary>
internal static class V3Verdicts
{
    /// <summary>No netcd without v3 data runs at version 3.6 unless it is told to, so a silent member blocks no key there.</summary>
    public static bool Accepts(KnownPeers peers, KnownPeer peer, V3Content content) =>
        peer.Support is V3Support.KeepsV3AndUsers or V3Support.Etcd
        || (content == V3Content.Data
            && (peer.Support == V3Support.KeepsV3 || (peer.Support == V3Support.Unknown && peers.Cluster.Features.LacksV2)));

    /// <summary>Returns why the first such entry may not be proposed, or null.</summary>
    /// <remarks>A peer that is merely absent stops nothing while the others are a quorum: the leader protects it when it comes.</remarks>
    public static string? FindRefusal(KnownPeers peers, V3Content content)
    {
        var hasQuorum = peers.IsQuorum(peer => Accepts(peers, peer, content));
        var incapable = peers.Find(peer => !Accepts(peers, peer, content) && (peer.Support != V3Support.Unknown || peer.IsMute))
            ?? peers.Find(peer => !Accepts(peers, peer, content) && !hasQuorum);
        return incapable is { } found ? Describe(found, content) : null;
    }

    /// <summary>Returns whether a peer may be sent such an entry, or null if that is not known yet.</summary>
    /// <remarks>If no quorum is left without the peers that stop, withholding would stop the v2 API too.</remarks>
    public static bool? MayReceive(KnownPeers peers, KnownPeer peer, V3Content content) =>
        peer.IsMute ? true
        : peer.Support == V3Support.Unknown ? null
        : !Stops(peer, content) || !peers.IsQuorum(other => !Stops(other, content));

    /// <summary>Returns whether a peer would enforce the users in a snapshot, or null if that is not known yet.</summary>
    public static bool? EnforcesUsers(KnownPeer peer) =>
        peer.Support == V3Support.Unknown || peer.IsBeingProbed ? null : !Stops(peer, V3Content.Users);

    /// <summary>A current netcd keeps no v3 data only with <c>--allow-v3-keys</c>, and then skips it.</summary>
    private static bool Stops(KnownPeer peer, V3Content content) => content == V3Content.Users
        ? peer.Support is V3Support.KeepsV3 or V3Support.NetcdWithoutV3
        : peer is { Support: V3Support.NetcdWithoutV3, Program.IsOlderNetcd: true };

    private static string Describe(KnownPeer peer, V3Content content)
    {
        var problem = peer.Support switch
        {
            V3Support.NetcdWithoutV3 => "is a netcd that keeps no v3 data (0.1.0 at commit 12f1fac, or one with --allow-v3-keys)",
            V3Support.KeepsV3 => "is netcd 0.1.0 at commit b245ae1, which knows no v3 users",
            _ => "has not responded yet",
        };
        return $"etcdserver: not capable: member {peer.Id} at {string.Join(',', peer.Record.PeerUrls)} {problem}; "
            + (content == V3Content.Users
                ? "before the first v3 user or role a quorum must run, and no member as a netcd that does not enforce them"
                : "before the first write of the v3 API a quorum must run, and no member as a netcd that keeps no v3 data");
    }
}

/// <summary>What an older netcd may stop at.</summary>
internal enum V3Content
{
    Data,
    Users,
}
