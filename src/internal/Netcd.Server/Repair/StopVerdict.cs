using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Disk.Repair;
using Netcd.Raft;
using Netcd.Server.Cluster;
using Netcd.Server.Lifecycle;
using Netcd.Server.Logging;

namespace Netcd.Server.Repair;

/// <summary>Judges the failure that stops a running member: whether its next start repairs it, and what else to do.</summary>
internal sealed class StopVerdict(WalMetadata self, ClusterView cluster, RepairFiles repairs, DateTimeOffset now, ILogger logger)
{
    private const string Fetches = "The member fetches them from its peers when it starts again";
    private const string LostByOthers = "This member may have the only copy of those writes, so do not empty its data directory. "
        + "\"netcdctl recover\" compares the copies, and gives the steps that keep them. To give them up, move";

    public (Exception Failure, bool Restarts) Of(Exception failure, bool mayRepair)
    {
        if (failure is not LogConflictException { Message: var proof } conflict)
        {
            var isDamage = failure is MemberStartException { IsRepairRefused: true } || DamageReports.Behind(failure) is not null;
            return (failure, mayRepair && isDamage);
        }

        var isLearner = cluster.Members.GetValueOrDefault(self.Member)?.IsLearner;
        // If no quorum lacks the other voter, that has every committed entry, and only its match index is wrong.
        var isOneOfTwo = cluster.Members.Count - cluster.LearnerCount == 2 && isLearner == false;
        var restarts = conflict.IsLostHere && mayRepair && !isOneOfTwo && TryNoteLostEntries();
        var loss = conflict.IsLostHere
            ? "the data directory has lost entries, or was replaced by an older copy"
            : "the other members have lost entries, or were replaced by older copies";
        var remedy = !conflict.IsLostHere ? $"{LostByOthers} {RepairTable.Rejoin}"
            : restarts && isLearner == false ? Fetches
            : restarts ? $"{Fetches}, unless it is a learner and every voter is an etcd"
            : isOneOfTwo ? "The other voter has them. Restart that one, and then start this one: it catches up in the new term"
            : $"The leader has them. Move {RepairTable.Rejoin}";
        return (new IOException($"{loss}. {proof}. {remedy}.", failure), restarts);
    }

    /// <summary>Only the leader can tell that a log has lost its end. No later start could.</summary>
    private bool TryNoteLostEntries()
    {
        try
        {
            if (!repairs.IsExhausted(now))
            {
                var urls = cluster.Members.Remove(self.Member).Values.SelectMany(static other => other.PeerUrls);
                repairs.CountAttempt(now);
                repairs.Write(new RepairNote(RepairStage.DropLog, self, [.. urls]));
                return true;
            }

            MemberLog.RepairGivesUp(logger, RepairFiles.TooManyAttempts);
        }
        catch (IOException failure)
        {
            MemberLog.RepairGivesUp(logger, failure.Message);
        }

        return false;
    }
}
