using Netcd.Ctl.Tools.Diagnosis;
using Netcd.SharedSource.Probes;

namespace Netcd.Ctl.Tests.Diagnosis;

public sealed class BackupDiagnosisTests
{
    [Theory]
    [InlineData(100, "The backup is current")]
    [InlineData(101, "The backup may lack writes")]
    public void The_backup_of_a_learner_that_hears_the_leader_is_current_only_if_it_has_applied_the_log(double appliedMin, string text)
    {
        var learner = MemberHealthMetrics.Parse("""
            etcd_server_has_leader 1
            etcd_server_is_learner 1
            etcd_server_proposals_applied_total 100
            netcd_backup_is_writer 1
            netcd_backup_lag_seconds 0
            netcd_backup_last_write_age_seconds 64

            """);

        Assert.StartsWith(text, Assert.Single(BackupDiagnosis.Check([learner], appliedMin)).Text, StringComparison.Ordinal);
    }
}
