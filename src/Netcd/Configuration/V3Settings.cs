using Netcd.Api.V3;
using Netcd.Flags;
using Netcd.Server.Compaction;

namespace Netcd.Configuration;

/// <summary>How the v3 API is served. Immutable.</summary>
/// <param name="Options">Its limits.</param>
/// <param name="HasGateway">Whether it is there as JSON, too.</param>
/// <param name="QuotaBytes">The quota: 0 for the default, negative for none.</param>
/// <param name="CompactionRule">Which old revisions are given up.</param>
internal sealed record V3Settings(V3Options Options, bool HasGateway, long QuotaBytes, CompactionRule CompactionRule)
{
    private static readonly TimeSpan PingTimeMin = TimeSpan.FromSeconds(1); // As gRPC in Go, and as Kestrel.
    private static readonly TimeSpan ProgressIntervalMin = TimeSpan.FromMilliseconds(100); // As etcd.

    /// <summary>What a gRPC server in Go grants, and so etcd, if it is given no time.</summary>
    private static readonly TimeSpan ClientPingIntervalOfGo = TimeSpan.FromMinutes(5);

    /// <summary>Null if it is not served. What is said wrong has its default, and <see cref="V3Flags.Problems"/> tells of it.</summary>
    public static V3Settings? From(FlagValues flags)
    {
        if (!V3Flags.AreOn(flags))
        {
            return null;
        }

        var usual = new V3Options();
        return new V3Settings(
            usual with
            {
                TxnRequestsMax = V3Flags.CountOf(flags, V3Flags.TxnOpsMax) ?? usual.TxnRequestsMax,
                RequestBytesMax = V3Flags.CountOf(flags, V3Flags.RequestBytesMax) ?? usual.RequestBytesMax,
                StreamsPerConnectionMax = uint.TryParse(flags.Get(V3Flags.StreamsMax), out var streams) && streams is > 0 and < int.MaxValue
                    ? (int)streams
                    : usual.StreamsPerConnectionMax,
                ClientPingIntervalMin = V3Flags.TimeOf(flags, V3Flags.ClientPingIntervalMin, min: default) ?? ClientPingIntervalOfGo,
                PingInterval = V3Flags.TimeOf(flags, V3Flags.PingInterval, PingTimeMin) ?? usual.PingInterval,
                PingTimeout = V3Flags.TimeOf(flags, V3Flags.PingTimeout, PingTimeMin) ?? usual.PingTimeout,
                ProgressInterval = V3Flags.TimeOf(flags, V3Flags.ProgressInterval, ProgressIntervalMin) ?? usual.ProgressInterval,
                TokenTtl = flags.Get(V3Flags.TokenTtl) is > 0 and var seconds ? TimeSpan.FromSeconds(seconds) : usual.TokenTtl,
            },
            flags.Get(V3Flags.Gateway),
            V3Flags.QuotaOf(flags) ?? 0,
            V3Flags.CompactionOf(flags) ?? CompactionRule.KeepAll);
    }
}
