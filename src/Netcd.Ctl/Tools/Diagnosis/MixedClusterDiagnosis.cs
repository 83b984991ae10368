using System.Globalization;
using Netcd.Ctl.Tools.Findings;
using Netcd.Mvcc.Commands;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Names the requests with which an etcd could make the members of a mixed cluster diverge.</summary>
internal static class MixedClusterDiagnosis
{
    /// <summary>Whether netcd runs only as a learner among etcd members, which is no upgrade and gives clients no choice.</summary>
    public static bool IsTrial(IReadOnlyList<MemberProbeResult> members) =>
        members.Any(member => member is { IsProgramKnown: true, Netcd: null })
        && members.Where(member => member.Netcd is not null).All(member => member.Metrics.IsLearner == true);

    public static IEnumerable<Finding> Check(IReadOnlyList<MemberProbeResult> members)
    {
        if (members.FirstOrDefault(member => member is { Netcd: not null, ServesV3: true })?.Netcd is not { } netcd)
        {
            return [];
        }

        Version[] etcds =
        [
            .. members.Where(member => member is { IsProgramKnown: true, Netcd: null, ServesV3: true })
                .Select(member => Version.TryParse(member.Version.Server, out var release) ? release : null).OfType<Version>(),
        ];

        // An etcd does not report its flags, but a netcd that has replaced one has the same.
        _ = int.TryParse(netcd.Settings.GetValueOrDefault("max-txn-ops"), CultureInfo.InvariantCulture, out var txnOpsMax);
        return DivergenceRisk.Of(etcds, hasAuth: netcd is { IsV3AuthEnabled: true }, txnOpsMax).Select(risk => new Finding(
            FindingLevel.Warning,
            $"Members can diverge if an etcd gets {risk.Request}",
            IsTrial(members) ? $"To avoid that, {risk.Remedy}."
                : $"Until the last etcd member is replaced, {risk.Remedy}, or let clients use only the netcd members."));
    }
}
