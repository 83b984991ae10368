using Netcd.Client.Statistics;
using Netcd.Ctl.Tools.Findings;
using Netcd.Server.Quotas;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Words the findings of a full v3 store, with only the steps that this cluster needs.</summary>
/// <param name="members">The members that respond.</param>
/// <param name="largest">The largest prefixes; empty if they are unknown.</param>
internal sealed class SpaceAdvice(IReadOnlyList<MemberProbeResult> members, IReadOnlyList<PrefixSize> largest)
{
    /// <summary>The share of a limit from which a store counts as almost full.</summary>
    public const double AlmostFull = 0.8;

    /// <summary>An alarm in a store with free space was raised by hand, or is about to clear anyway.</summary>
    private bool ClearsByItself => members.All(static member => member.Netcd?.Settings.GetValueOrDefault("auto-disarm") == "true")
        && members.Any(static member =>
            member.Metrics.V3Bytes >= AlmostFull * member.Metrics.QuotaBytes || member.Metrics.IndexMemoryShare >= AlmostFull);

    private string HistoryAdvice
    {
        get
        {
            var v3 = largest.Where(static size => size.Api == 3).ToList();
            return !members.Any(static member => member.Metrics.IsLearner != true
                    && member.Netcd?.Settings.GetValueOrDefault("compact-near-quota") == "none") ? ""
                : v3 is [] ? " If old revisions fill it, give the netcd members --compact-near-quota 1000."
                : LargestPrefixes.IsFilledByHistory(v3.Sum(static size => size.Bytes), v3.Sum(static size => size.HistoryBytes))
                    ? $" {LargestPrefixes.HistoryAdvice}"
                : "";
        }
    }

    /// <remarks>Only an etcd member's file needs a defragmentation to shrink.</remarks>
    public Finding DescribeAlarm(string member) => new(
        FindingLevel.Warning,
        $"Member {member} has the alarm NOSPACE: v3 puts are rejected, and the v2 API still works",
        (members.Any(static other => other.Netcd is null)
            ? "See what fills the store (netcdctl du). Run netcdctl compaction REVISION, netcdctl defrag and netcdctl alarm disarm."
            : ClearsByItself
                ? "See what fills the store (netcdctl du). Run netcdctl compaction REVISION, and the alarm clears. If it stays, as one "
                    + "that etcd has raised does, run netcdctl alarm disarm."
            : "See what fills the store (netcdctl du). Run netcdctl compaction REVISION and netcdctl alarm disarm.") + HistoryAdvice,
        Alert.NetcdAlarmRaised);

    public IEnumerable<Finding> CheckQuota(string member, MemberProbeResult probe)
    {
        if (probe.Metrics is { V3Bytes: { } used, QuotaBytes: > 0 and var quota } && used >= AlmostFull * quota)
        {
            yield return new(
                FindingLevel.Warning,
                $"Member {member} uses {100 * used / quota:0} % of its v3 quota of {quota / 1e6:0.#} MB; at 100 % v3 puts are rejected",
                (probe.Netcd is null
                    ? "See what fills it (netcdctl du). Run netcdctl compaction REVISION and netcdctl defrag, or raise "
                        + "--quota-backend-bytes."
                    : "See what fills it (netcdctl du). Run netcdctl compaction REVISION, or raise --quota-backend-bytes.") + HistoryAdvice,
                Alert.NetcdQuotaAlmostUsed);
        }

        if (probe.Metrics.IndexMemoryShare is >= AlmostFull and var share)
        {
            yield return new(
                FindingLevel.Warning,
                $"The v3 index of member {member} uses {100 * share:0} % of its memory; at 100 % v3 puts are rejected",
                "Values stay on disk, so give each member 200 MiB of memory plus 650 bytes for each revision, or compact. "
                    + "A key with a lease needs 250 bytes more, and each lease 2,000. For keys of over 50 bytes, see sizing.md.",
                Alert.NetcdV3MemoryAlmostUsed);
        }
    }
}
