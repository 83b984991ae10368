using System.Diagnostics.Metrics;
using Netcd.Server.Quotas;
using Netcd.Server.V2.Auth;

namespace Netcd.Server.Metrics;

/// <summary>Metrics of the prefixes of the limits file.</summary>
internal static class PrefixInstruments
{
    public static void Add(Meter meter, Member member)
    {
        AddGauge("netcd_prefix_bytes", "By", "The size of a prefix, with its history.", static account => account.ReadUsage()?.Bytes);
        AddGauge(
            "netcd_prefix_history_bytes", "By", "The part of a prefix that a compaction can free.",
            static account => account.ReadUsage()?.HistoryBytes);
        AddGauge("netcd_prefix_keys", unit: null, "The keys of a prefix.", static account => account.ReadUsage()?.Keys);
        AddGauge("netcd_prefix_limit_bytes", "By", "The quota of bytes of a prefix.", static account => account.Rule.Bytes);
        AddGauge("netcd_prefix_limit_keys", unit: null, "The quota of keys of a prefix.", static account => account.Rule.Keys);
        meter.CreateObservableCounter(
            "netcd_prefix_over_limit_total", () => Measure(member, static account => account.Excesses),
            unit: null, "The writes beyond the quota of a prefix, whether refused or only logged.");

        void AddGauge(string name, string? unit, string help, Func<PrefixAccount, long?> read) =>
            meter.CreateObservableGauge(name, () => Measure(member, read), unit, help);
    }

    /// <summary>Metrics need no login, so they show no key if reading one needs a login or a certificate.</summary>
    private static IEnumerable<Measurement<long>> Measure(Member member, Func<PrefixAccount, long?> read)
    {
        var hidesKeys = member.Prefixes.HasOpenMetrics || member.V3.IsAuthEnabled || V2AuthRecords.IsEnabledIn(member.V2Store);
        foreach (var account in member.Prefixes.Accounts)
        {
            if (read(account) is { } value)
            {
                var label = account.Rule.Label ?? (hidesKeys ? $"line {account.Rule.Line}" : account.Rule.Name);
                yield return new(value, new KeyValuePair<string, object?>("prefix", label));
            }
        }
    }
}
