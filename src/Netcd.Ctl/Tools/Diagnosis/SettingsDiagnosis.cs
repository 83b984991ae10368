using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Compares the settings that the members should agree on. An etcd reports none, and neither does netcd up to 0.3.0.</summary>
internal static class SettingsDiagnosis
{
    public static IEnumerable<Finding> Check(IEnumerable<(string Name, MemberProbeResult Probe)> members) =>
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
}
