using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Server.Cluster;
using Netcd.TestKit.Logging;

namespace Netcd.Server.Tests.Membership;

public class MembershipLoggerTests
{
    private const ulong LoggedIndex = 5;

    private static readonly MemberRecord One = new() { Id = new MemberId(1), PeerUrls = ["http://one:2380"] };

    private readonly LineLogger _log = new();

    [Fact]
    public void Changes_replayed_at_a_restart_are_not_logged()
    {
        var logger = new MembershipLogger(new ClusterId(9), LoggedIndex, _log);
        logger.BeginEntry(LoggedIndex);
        LogAllChanges(logger);
        Assert.Empty(_log.Lines);

        logger.BeginEntry(LoggedIndex + 1);
        LogAllChanges(logger);

        Assert.Equal(
            [
                "removed member 1 from cluster 9",
                "ignored RemoveMember of member 1 (entry 7): it is not valid for the current membership",
                "did not add learner 1 (entry 9): another learner came first",
                "set the initial cluster version to 3.4",
                "enabled capabilities for version 3.4",
                "updated the cluster version from 3.3 to 3.4",
                "enabled capabilities for version 3.4",
            ],
            _log.Lines);
    }

    [Fact]
    public void A_restart_and_a_snapshot_log_the_membership_as_etcd_does()
    {
        var view = ClusterView.Empty with { Members = ClusterView.Empty.Members.Add(One.Id, One), Version = "3.4.0" };

        new MembershipLogger(new ClusterId(9), LoggedIndex, _log).LogCurrent(view);

        Assert.Equal(
            [
                "added member 1 [http://one:2380] to cluster 9 from store", "set the cluster version to 3.4 from store",
                "enabled capabilities for version 3.4",
            ],
            _log.Lines);
    }

    private static void LogAllChanges(MembershipLogger logger)
    {
        var removal = new ConfChange { Type = ConfChangeType.RemoveMember, Member = One.Id };
        logger.LogChange(removal, One);
        logger.LogRejectedChange(removal, index: 7, MembershipFailure.IdNotFound);
        logger.LogRejectedChange(removal with { Type = ConfChangeType.AddMember }, index: 8, MembershipFailure.NotLearner);
        logger.LogRejectedChange(removal with { Type = ConfChangeType.AddLearner }, index: 9, MembershipFailure.TooManyLearners);
        logger.LogVersion(before: null, "3.4.0");
        logger.LogVersion("3.3.0", "3.4.0");
        logger.LogVersion("3.4.0", "3.4.0");
    }
}
