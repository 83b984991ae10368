using System.Net;
using Netcd.Client;
using Netcd.Client.Statistics;
using Netcd.Ctl.Tools.Findings;
using Netcd.SharedSource.Probes;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Names the prefixes that are near their quota, and the largest ones.</summary>
internal static class PrefixDiagnosis
{
    private const double QuotaWarning = 0.8;
    private const int NamedMax = 5;

    /// <summary>Members whose limits files differ may have other quotas, so each prefix is reported where it is fullest.</summary>
    public static IEnumerable<Finding> CheckQuotas(IEnumerable<MemberHealthMetrics> members) =>
        members.SelectMany(static metrics => metrics.PrefixQuotas).Where(static quota => quota.Used >= QuotaWarning * quota.Limit)
            .Where(static quota => quota.Limit > 0).OrderByDescending(static quota => quota.Used / quota.Limit)
            .DistinctBy(static quota => (quota.Prefix, quota.Unit))
            .Select(static quota => new Finding(
                FindingLevel.Warning,
                $"Prefix {quota.Prefix} uses {100 * quota.Used / quota.Limit:0} % of its quota of {quota.Limit:0} {quota.Unit}",
                "At 100 % its writes are refused. Its owner must free space, or raise its limit in --client-limits-file.",
                Alert.NetcdPrefixAlmostFull));

    /// <summary>Asks the first netcd that reports prefixes. An etcd member cannot.</summary>
    public static async Task<(IReadOnlyList<PrefixSize> Sizes, IEnumerable<Finding> Findings)> FindLargestAsync(
        NetcdClientOptions options, IEnumerable<MemberProbeResult> members)
    {
        foreach (var member in members.Where(static member => member.Netcd is not null))
        {
            try
            {
                using var client = new NetcdClient(options with { Endpoints = [member.Url] });
                var largest = await client.Statistics.GetLargestPrefixesAsync();
                return (largest, largest.GroupBy(static size => size.Api).Select(static api => new Finding(
                    FindingLevel.Good, $"The largest v{api.Key} prefixes: {string.Join(", ", api.Take(NamedMax).Select(Describe))}")));
            }
            catch (NetcdException refused) when (refused.StatusCode == HttpStatusCode.Unauthorized)
            {
                return ([], [new(FindingLevel.Good, "Only root sees the largest prefixes")]);
            }
            catch (NetcdException)
            {
                // The other checks report a member that does not respond.
            }
        }

        return ([], []);
    }

    private static string Describe(PrefixSize size) =>
        $"{size.Prefix} ({(size.Bytes < 1e6 ? $"{size.Bytes / 1e3:0} KB" : $"{size.Bytes / 1e6:0.#} MB")}"
            + (size.Api == 2 ? ")" : $", {100.0 * size.HistoryBytes / size.Bytes:0} % history)");
}
