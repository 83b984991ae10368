using Netcd.Flags;
using Netcd.Hosting;
using Netcd.Server.Compatibility.Checking;

namespace Netcd.Check;

/// <summary>Reports how <c>--client-limits-file</c> is understood, or why it would stop the start.</summary>
internal static class LimitsCheck
{
    public static IEnumerable<CheckFinding> Run(string flag, string path, bool hasCertificates) =>
        LimitsFileContent.Read(path).Parse(out var problem) is { } limits
            ? limits.Describe().DefaultIfEmpty($"{path} has no rules").Select(StrayText.Sanitize).Select(CheckFinding.Ok)
                .Concat(limits.FindIdleRules(hasCertificates).Select(StrayText.Sanitize).Select(CheckFinding.Warning))
            : [CheckFinding.Stop(StrayText.Sanitize($"{flag}: {path}: {problem}"))];
}
