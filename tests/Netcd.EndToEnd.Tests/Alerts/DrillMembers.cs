using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.EndToEnd.Tests.Faults;
using Netcd.TestKit.Clusters;

namespace Netcd.EndToEnd.Tests.Alerts;

/// <summary>What the drills do to a member.</summary>
internal static class DrillMembers
{
    /// <summary>They apply from the next start on, and override earlier ones.</summary>
    public static ProcessMember AddFlags(this ProcessMember member, params string[] flags)
    {
        member.Options = member.Options with { Extra = [.. member.Options.Extra, .. flags] };
        return member;
    }

    /// <summary>Restarts a member with only these extra flags. It may be down.</summary>
    public static async Task RestartWithAsync(this ProcessMember member, params string[] flags)
    {
        await (member.ProcessId is null ? Task.CompletedTask : member.StopAsync());
        member.Options = member.Options with { Extra = flags };
        member.LaunchAs(TestServers.Netcd);
        await member.WaitUntilHealthyAsync(Retry.Deadline);
    }

    /// <summary>Restarts one at a time.</summary>
    public static async Task RestartWithAsync(this IEnumerable<ProcessMember> members, params string[] flags)
    {
        foreach (var member in members)
        {
            await member.RestartWithAsync(flags);
        }
    }

    public static async Task<bool> TryPutAsync(this ProcessMember member, string value = "value", string key = "/app/key") =>
        await member.TryCallAsync("kv/put", $$"""{"key":"{{V3Gateway.Base64(key)}}","value":"{{V3Gateway.Base64(value)}}"}""") is not null;

    /// <summary>Returns the sum of a metric's series.</summary>
    public static async Task<double> SumAsync(this ProcessMember member, string metric) =>
        Regex.Matches((await member.GetAsync("/metrics")).Body, $@"^{metric}(?:{{.*}})? (\S+)", RegexOptions.Multiline)
            .Sum(static series => double.Parse(series.Groups[1].Value, CultureInfo.InvariantCulture));

    public static Task WaitForMetricAsync(this ProcessMember member, string metric) =>
        Retry.UntilAsync($"{member.Name} has {metric}", async () => await member.SumAsync(metric) != 0);
}
