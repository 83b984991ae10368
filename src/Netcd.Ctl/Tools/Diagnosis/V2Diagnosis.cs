using Netcd.Client.Statistics;
using Netcd.Ctl.Tools.Findings;
using Netcd.Server.Compatibility.Versions;

namespace Netcd.Ctl.Tools.Diagnosis;

/// <summary>Reports how v2 and etcd 3.6 or later, which has no v2, exclude each other in a cluster.</summary>
internal static class V2Diagnosis
{
    /// <param name="netcds">What the netcd members report.</param>
    public static IEnumerable<Finding> Check(IReadOnlyList<NetcdInfo> netcds)
    {
        if (netcds.Any(static netcd => netcd.IsWayBackClosed))
        {
            yield return new(
                FindingLevel.Warning,
                "The first v2 write closed the way back: no etcd member can join this cluster or take over a data directory",
                $"Fine if you stay with netcd. To allow a rollback to etcd again, {V2Rollback.HowToOpen}.");
        }

        if (netcds.Select(static netcd => netcd.V2Refusal).FirstOrDefault(static reason => reason is not null) is { } refusal)
        {
            yield return new(
                FindingLevel.Good,
                $"v2 writes are refused, and v3 is not affected ({refusal})",
                "They are accepted once every member runs netcd.");
        }
    }
}
