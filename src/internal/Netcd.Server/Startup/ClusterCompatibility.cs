using Netcd.Raft;
using Netcd.Server.Lifecycle;

namespace Netcd.Server.Startup;

/// <summary>Chooses the dialect of the cluster being joined from the versions that its members report.</summary>
internal static class ClusterCompatibility
{
    /// <exception cref="MemberStartException">This member does not support the cluster's version.</exception>
    public static Dialect ChooseDialect(IReadOnlyList<Version> versions, Dialect? requested)
    {
        foreach (var reported in new[] { ReportedVersion.Etcd3, ReportedVersion.Etcd2 })
        {
            if (versions.Count > 0 && versions.All(reported.CanJoin))
            {
                return requested is null || requested == reported.Dialect
                    ? reported.Dialect
                    : throw Incompatible(
                        $"its version is {versions[0]}; start without --dialect, and the member uses the cluster's dialect");
            }
        }

        throw Incompatible(versions.Count == 0
            ? "none of its members reports the version of the cluster; start this member when they have a leader"
            : $"its members report {string.Join(", ", versions.Distinct().Order())}; netcd joins clusters of the versions "
                + "2.2 and 2.3, or 3.0 to 3.7");
    }

    private static MemberStartException Incompatible(string reason) =>
        new($"incompatible with current running cluster: {reason}");
}
