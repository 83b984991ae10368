using Netcd.Server.Cluster;
using Netcd.Server.Compatibility.Proposing;
using Netcd.Server.Membership;

namespace Netcd.Server;

/// <summary>Wires up what changes and reports the cluster's members.</summary>
internal sealed class MembershipComponents
{
    public MembershipComponents(SharedComponents shared, V3Components v3)
    {
        var (options, membership, inquiry) = (shared.Options, shared.Membership, shared.Inquiry);
        Status = new ClusterStatusReader(
            shared.Id, shared.StartTime, shared.Node, shared.Progress, membership, shared.Peers, shared.Mixed.OldPeers,
            shared.Directory.KeepsV3Data ? v3.Store : null, v3.MvccCounters, shared.Mixed.Releases, shared.Mixed.V2Gate, shared.Inbox,
            shared.PeerStatuses, options.Threads, shared.Time, shared.Lifetime.Completion);
        var etcds = new EtcdLearnerCheck(options.LearnersMax, membership, inquiry, shared.Mixed.Prober.IsEtcd);
        Changes = new MembershipChanges(
            shared.Id, shared.Version, membership, shared.Peers, new PeerUrlCheck(membership.ClusterId, inquiry),
            new LearnerLimit(options.LearnersMax, membership, new PeerHashes(membership, inquiry), etcds), etcds,
            shared.Inbox, shared.Pending, shared.RequestIds, options.StrictReconfigCheck, options.AddsStandbyLearners, shared.Time,
            options.Guards, shared.Logger);
        Learners = new LearnerPromotion(
            options, membership, Changes, shared.Progress, v3.Store, shared.Peers, inquiry, shared.Proposals, shared.Time, shared.Logger);
        Promoter = new AutoPromoter(
            options.ElectionTicks, membership, Changes, Learners, shared.Proposals, shared.Peers, shared.Time, shared.Logger,
            shared.Lifetime.Stopping);
    }

    public ClusterStatusReader Status { get; }

    public MembershipChanges Changes { get; }

    public LearnerPromotion Learners { get; }

    public AutoPromoter Promoter { get; }
}
