using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Peers;
using Netcd.Server.Leadership;
using Netcd.Server.Options;
using Netcd.Transport;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Chooses the member that writes the archive. Two may briefly think so, and then both upload the same writes.</summary>
internal sealed class WriterChoice(
    ClusterMembership membership, RaftProgress progress, LeaderTenureTracker tenure, PeerProber peers, PeerSettings settings,
    IPeerTransport transport)
{
    /// <summary>Whether no leader is known. Any member may then append the writes that it has.</summary>
    public bool IsLeaderless => progress.Leader == MemberId.None;

    public ulong Term => progress.Term;

    public bool HasPeers => membership.Current.Members.Count > 1;

    /// <summary>False for a member without a key while a peer has one.</summary>
    public bool MayUpload => IsFit(settings.Own);

    /// <summary>Whether this member leads or, if the leader cannot write, is the connected member with the lowest ID that can.</summary>
    public bool IsChosen => IsChosenUnder(progress.Leader);

    /// <summary>Whether this member is chosen, or was when there last was a leader.</summary>
    public bool WasChosenLast => IsChosenUnder(tenure.Current.Leader);

    private bool IsChosenUnder(MemberId leader)
    {
        var isEtcd = peers.IsEtcd(leader);
        var needsDeputy = isEtcd || (settings.Of(leader) is { } reported && !IsFit(reported));
        return MayUpload && (leader == membership.Id
            || (needsDeputy && !membership.Current.Members.Keys.TakeWhile(id => id != membership.Id).Any(IsDeputy)));

        // A member that has not reported its settings yet stands in only for an etcd member.
        bool IsDeputy(MemberId id) =>
            transport.ActiveSince(id) is not null && (settings.Of(id) is { } other ? IsFit(other) : isEtcd && !peers.IsEtcd(id));
    }

    private bool IsFit(SharedSettings member) =>
        member.HasBackup && (member.EncryptsBackup || !settings.All.Any(static other => other.EncryptsBackup));
}
