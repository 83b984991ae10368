using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Findings;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Compares the settings that the members should agree on. An etcd member reports none.</summary>
internal static class SettingsDiagnosis
{
    public static IEnumerable<Finding> Check(IReadOnlyList<(string Name, MemberProbeResult Probe)> members) =>
        FindDifferences(members).Concat(FindUncompared(members));

    private static IEnumerable<Finding> FindDifferences(IReadOnlyList<(string Name, MemberProbeResult Probe)> members) =>
        from member in members
        from setting in member.Probe.Netcd?.Settings ?? new Dictionary<string, string>()
        group member.Name by setting into agreeing
        group $"{agreeing.Key.Value} at {string.Join(", ", agreeing)}" by agreeing.Key.Key into values
        where values.Count() > 1
        select new Finding(
            FindingLevel.Warning,
            SingleLine.Escape($"The members differ in --{values.Key}: {string.Join("; ", values)}"),
            "Give all the same value, and restart them one by one.",
            Alert.NetcdSettingsDiffer);

    /// <summary>It is no warning if no member reports settings, as in a cluster of etcds: nothing there could end it.</summary>
    private static IEnumerable<Finding> FindUncompared(IReadOnlyList<(string Name, MemberProbeResult Probe)> members)
    {
        var silent = members.Where(static member => member.Probe.Netcd?.Settings is not { Count: > 0 }).ToList();
        if (silent.Count > 0 && members.Count > 1)
        {
            yield return new Finding(
                silent.Count < members.Count ? FindingLevel.Warning : FindingLevel.Good,
                $"The settings of {string.Join(", ", silent.Select(static member => member.Name))} were not compared",
                "etcd members and gRPC-only ports report no settings. Check by hand that their flags agree.");
        }
    }
}
