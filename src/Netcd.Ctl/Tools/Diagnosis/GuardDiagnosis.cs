using Netcd.Ctl.Output;
using Netcd.Ctl.Tools.Findings;
using Netcd.SharedSource.Probes;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Reports the guards that have acted at a member within the last minute.</summary>
internal static class GuardDiagnosis
{
    public const string NoMemory = "too little memory for another connection";
    public const string MemoryAdvice = "Give it more memory, or spread its clients: see \"Clients\" in sizing.md.";

    public static IEnumerable<Finding> Check(string member, MemberHealthMetrics metrics) =>
        from guard in metrics.ActiveGuards
        let name = SingleLine.Escape(guard.Name)
        select guard switch
        {
            { Name: "connection_memory" } => new Finding(FindingLevel.Fault, $"Member {member} has {NoMemory}", MemoryAdvice),
            { Refuses: false } => new Finding(FindingLevel.Good, $"Member {member} has delayed or timed out work: guard {name}", ""),
            _ => new Finding(
                FindingLevel.Warning, $"Member {member} has refused or ended requests within the last minute: guard {name}",
                "guards.md says when this guard takes effect, and when it stops."),
        };
}
