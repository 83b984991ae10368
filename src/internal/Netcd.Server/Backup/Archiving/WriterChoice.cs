using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Leadership;
using Netcd.Transport;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Chooses the member that writes the archive. Two may briefly think so, and then both upload the same writes.</summary>
internal sealed class WriterChoice(ClusterMembership membership, RaftProgress progress, PeerProber peers, IPeerTransport transport)
{
    /// <summary>Whether no leader is known. Any member may then append the writes that it has.</summary>
    public bool IsLeaderless => progress.Leader == MemberId.None;

    public ulong Term => progress.Term;

    public bool HasPeers => membership.Current.Members.Count > 1;

    /// <summary>Whether this member leads or, while an etcd does, is the connected netcd with the lowest ID.</summary>
    public bool IsChosen => progress.Leader is var leader && (leader == membership.Id || (peers.IsEtcd(leader)
        && membership.Current.Members.Keys.TakeWhile(id => id != membership.Id)
            .All(id => peers.IsEtcd(id) || transport.ActiveSince(id) is null)));
}
