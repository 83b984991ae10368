using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Raft.Membership;
using Netcd.Server.Logging;

namespace Netcd.Server.Cluster;

/// <summary>
/// Logs each membership change once, when it happens. Changes replayed after a restart are not logged again; the current membership is
/// logged instead, in etcd's wording. Driver thread only.
/// </summary>
/// <param name="cluster">The cluster ID, which each line includes.</param>
/// <param name="loggedIndex">The last entry whose changes an earlier run has logged.</param>
/// <param name="logger">The destination.</param>
internal sealed class MembershipLogger(ClusterId cluster, ulong loggedIndex, ILogger logger)
{
    private bool _isReplay;

    /// <summary>Sets the index of the entry that is about to be applied.</summary>
    public void BeginEntry(ulong index) => _isReplay = index <= loggedIndex;

    public void LogChange(ConfChange change, MemberRecord member)
    {
        if (_isReplay)
        {
            return;
        }

        var peerUrls = string.Join(' ', member.PeerUrls);
        switch (change.Type)
        {
            case ConfChangeType.RemoveMember:
                MemberLog.MemberRemoved(logger, member.Id, cluster);
                break;
            case ConfChangeType.UpdateMember:
                MemberLog.MemberUpdated(logger, member.Id, peerUrls, cluster);
                break;
            case ConfChangeType.AddLearner when !AutoPromotionMark.IsOn(member.Id):
                MemberLog.StandbyAdded(logger, member.Id, peerUrls, cluster);
                break;
            case ConfChangeType.AddLearner:
                MemberLog.LearnerAdded(logger, member.Id, peerUrls, cluster);
                break;
            case ConfChangeType.AddMember when MemberJson.IsPromotion(change.Context):
                MemberLog.MemberPromoted(logger, member.Id, cluster);
                break;
            default:
                MemberLog.MemberAdded(logger, member.Id, peerUrls, cluster);
                break;
        }
    }

    public void LogRejectedChange(ConfChange change, ulong index, MembershipFailure failure)
    {
        // Two members may propose one promotion, and members that join together compete for the learner's place.
        if (_isReplay || failure == MembershipFailure.NotLearner)
        {
            return;
        }

        if (failure == MembershipFailure.TooManyLearners)
        {
            MemberLog.LearnerNotAdded(logger, change.Member, index);
        }
        else
        {
            MemberLog.ConfChangeRefused(logger, change.Type, change.Member, index);
        }
    }

    /// <summary>Logs a cluster version that an entry sets.</summary>
    public void LogVersion(string? before, string next)
    {
        if (_isReplay || before == next)
        {
            return;
        }

        var formatted = FormatVersion(next);
        if (before is null)
        {
            MemberLog.InitialVersionSet(logger, formatted);
        }
        else
        {
            var formattedBefore = FormatVersion(before);
            MemberLog.VersionUpdated(logger, formattedBefore, formatted);
        }

        MemberLog.CapabilitiesEnabled(logger, formatted); // Tools that start etcd wait for this line.
    }

    /// <summary>Logs the start or the end of a downgrade.</summary>
    public void LogDowngrade(DowngradeJob job)
    {
        if (_isReplay)
        {
            return;
        }

        if (job.IsEnabled)
        {
            var target = FormatVersion(job.TargetVersion);
            MemberLog.DowngradeEnabled(logger, target);
        }
        else
        {
            MemberLog.DowngradeEnded(logger);
        }
    }

    /// <summary>Formats a cluster version as etcd logs it, without the patch number.</summary>
    public static string FormatVersion(string version) =>
        Version.TryParse(version, out var parsed) ? parsed.ToString(fieldCount: 2) : version;

    /// <summary>Logs the members and the cluster version when no entry does: after a restart or a snapshot.</summary>
    public void LogCurrent(ClusterView view)
    {
        foreach (var member in view.Members.Values)
        {
            var peerUrls = string.Join(' ', member.PeerUrls);
            MemberLog.MemberKnown(logger, member.Id, peerUrls, cluster);
        }

        if (view.Version is { } version)
        {
            var formatted = FormatVersion(version);
            MemberLog.VersionKnown(logger, formatted);
            MemberLog.CapabilitiesEnabled(logger, formatted);
        }
    }
}
