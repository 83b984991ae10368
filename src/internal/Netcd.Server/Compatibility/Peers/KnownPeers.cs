using Netcd.Raft;
using Netcd.Server.Cluster;

namespace Netcd.Server.Compatibility.Peers;

/// <summary>What this member knows about all others, at one point in time. The gates and filters decide by it.</summary>
/// <param name="Cluster">The membership.</param>
/// <param name="Self">This member.</param>
/// <param name="Others">The other members.</param>
internal sealed record KnownPeers(ClusterView Cluster, MemberId Self, IReadOnlyList<KnownPeer> Others)
{
    /// <summary>Whether every peer was a netcd member when it was last probed.</summary>
    /// <remarks>From cluster version 3.6 on, a peer that was not seen is one too, or gets no v2 entry.</remarks>
    public bool AreAllNetcds =>
        Others.All(peer => peer.Program is { Status: not null } || (peer.Program is null && Cluster.Features.LacksV2));

    /// <summary>Whether the others are a quorum, and are all connected etcd members, which send nothing for a repair.</summary>
    public bool RepairOnlyAsLeaders => Others.Count(static peer => !peer.Record.IsLearner) > 1
        && Others.All(static peer => peer.ConnectedProgram is { Status: null });

    /// <summary>Whether this member has no vote, and every voter was an etcd when it was last probed, as in a trial.</summary>
    public bool IsLearnerOfEtcds => Cluster.Members.GetValueOrDefault(Self) is { IsLearner: true }
        && Others.All(static peer => peer.Record.IsLearner || peer.Program is { IsEtcd3: true });

    public KnownPeer? Find(Func<KnownPeer, bool> isSought) => Others.Where(isSought).Cast<KnownPeer?>().FirstOrDefault();

    /// <summary>Whether this member and the selected peers are a majority of the voters.</summary>
    public bool IsQuorum(Func<KnownPeer, bool> isSelected)
    {
        var voters = Others.Where(static peer => !peer.Record.IsLearner).ToList();
        var self = Cluster.Members.GetValueOrDefault(Self) is { IsLearner: false } ? 1 : 0;
        return voters.Count(isSelected) + self >= Majority.Of(voters.Count + self);
    }
}
