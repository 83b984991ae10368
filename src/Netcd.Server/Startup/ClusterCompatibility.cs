using Microsoft.Extensions.Logging;
using Netcd.Raft;
using Netcd.Server.Membership;
using Netcd.Transport;
using Netcd.Transport.Inquiry;

namespace Netcd.Server.Startup;

/// <summary>Chooses the dialect of the cluster being joined from the versions that its members report.</summary>
internal sealed class ClusterCompatibility(MemberOptions options, IClusterInquiry inquiry, ILogger logger)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    /// <exception cref="MemberStartException">This member does not support the cluster's version.</exception>
    public async Task<Dialect> ChooseDialectAsync(
        IReadOnlyList<MemberRecord> others, CancellationToken cancellationToken)
    {
        var reported = (await Task.WhenAll(others.Select(other => GetVersionAsync(other, cancellationToken))))
            .OfType<RemoteVersion>().ToArray();
        var versions = reported.Select(version => version.Cluster)
            .Select(text => EtcdVersion.TryParse(text, out var version) ? version : null).OfType<Version>().ToArray();
        foreach (var announced in new[] { AnnouncedVersion.Etcd3, AnnouncedVersion.Etcd2 })
        {
            if (versions.Length > 0 && versions.All(announced.CanJoin))
            {
                return options.Dialect is null || options.Dialect == announced.Dialect
                    ? announced.Dialect
                    : throw Incompatible(
                        $"its version is {versions[0]}; start without --dialect, and the member uses the cluster's dialect");
            }
        }

        throw Incompatible(versions.Length == 0
            ? "none of its members reports the version of the cluster; start this member when they have a leader"
            : $"its members report {string.Join(", ", versions.Distinct().Order())}; netcd joins clusters of the versions "
                + "2.2 and 2.3, or 3.0 to 3.4");
    }

    private async Task<RemoteVersion?> GetVersionAsync(MemberRecord member, CancellationToken cancellationToken)
    {
        foreach (var url in member.PeerUrls)
        {
            if (await inquiry.GetVersionAsync(url, Timeout, cancellationToken) is { } version)
            {
                return version;
            }
        }

        MemberLog.NoVersion(logger, member.Id);
        return null;
    }

    private static MemberStartException Incompatible(string reason) =>
        new($"incompatible with current running cluster: {reason}");
}
