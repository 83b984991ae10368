using Microsoft.Extensions.Logging;
using Netcd.Api;
using Netcd.Api.V3;
using Netcd.Host;
using Netcd.Host.Tls;
using Netcd.Server.Options;

namespace Netcd.Embedded;

/// <summary>Maps validated options to those of the host.</summary>
internal static class HostOptionsMapping
{
    public static MemberHostOptions ToHostOptions(
        EmbeddedMemberOptions options, ITlsSource? peerTls, TimeProvider time, ILogger logger) => new()
        {
            Member = ToMemberOptions(options) with { DetectsPauses = time == TimeProvider.System },
            Api = new ApiOptions
            {
                CorsOrigins = [.. UrlList.Parse(options.Cors)],
                HostNames =
                [
                    .. UrlList.Parse($"{options.ListenClientUrls},{options.AdvertiseClientUrls}")
                        .Select(static url => UrlList.ToHostUrl(url).Host),
                ],
                ClientCertAuth = options.ClientTls is { RequiresClientCertificate: true },
                SetLogLevel = wanted => EmbeddedLog.LevelBelongsToHost(logger, wanted),
            },
            V3 = options.EnableV3 ? new V3Options() : null,
            PeerTls = peerTls is null ? null : new PeerTls(peerTls, TimeProvider.System),
        };

    public static MemberOptions ToMemberOptions(EmbeddedMemberOptions options)
    {
        var cluster = UrlList.ParseCluster(options.InitialCluster);
        var listenPeerUrls = UrlList.Parse(options.ListenPeerUrls);
        return new MemberOptions
        {
            Name = options.Name,
            DataDirectory = options.DataDirectory,
            AdvertiseClientUrls =
                [.. UrlList.Parse(options.AdvertiseClientUrls.Length > 0 ? options.AdvertiseClientUrls : options.ListenClientUrls)],
            InitialCluster = cluster.Count > 0
                ? [.. cluster.Select(member => new InitialMember(member.Key, [.. member.Order(StringComparer.Ordinal)]))]
                : [new InitialMember(options.Name, [.. listenPeerUrls])],
            InitialClusterToken = options.InitialClusterToken,
            ListenPeerUrls = [.. listenPeerUrls],
            JoinsExisting = options.JoinsExisting,
            SnapshotCount = (ulong)options.SnapshotCount,
            AvoidsLeadership = options.AvoidsLeadership,
            HeartbeatInterval = options.HeartbeatInterval,
            ElectionTimeout = options.ElectionTimeout,
            ServesV3 = options.EnableV3,
            CompactionRule = new CompactionRule(options.RetentionPeriod, options.RetentionRevisions),

            // No operator watches an embedded member, to compact it. But a retention is a promise to watchers and readers.
            CompactsNearQuota = options is { EnableV3: true, RetentionPeriod.Ticks: 0, RetentionRevisions: 0 },
            Repairs = true,
            QuotaBytes = options.QuotaBytes,
            WarningApplyDuration = options.WarningApplyDuration,
            WarningUnaryDuration = options.WarningUnaryRequestDuration,
            Seed = (ulong)Random.Shared.NextInt64(),
        };
    }
}
