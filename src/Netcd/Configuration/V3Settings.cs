using Netcd.Api.V3;
using Netcd.Flags;
using Netcd.Server.Compaction;

namespace Netcd.Configuration;

/// <summary>The settings of the v3 API. Immutable.</summary>
/// <param name="Options">Its limits.</param>
/// <param name="HasGateway">Whether the JSON gateway is enabled.</param>
/// <param name="QuotaBytes">The quota: 0 for the default, negative for none.</param>
/// <param name="CompactionRule">The auto-compaction rule.</param>
internal sealed record V3Settings(V3Options Options, bool HasGateway, long QuotaBytes, CompactionRule CompactionRule)
{
    private static readonly TimeSpan PingTimeMin = TimeSpan.FromSeconds(1); // As in grpc-go and Kestrel.
    private static readonly TimeSpan ProgressIntervalMin = TimeSpan.FromMilliseconds(100); // As in etcd.

    /// <summary>The minimum client ping interval of grpc-go, and therefore of etcd, if none is set.</summary>
    private static readonly TimeSpan GrpcGoMinPingInterval = TimeSpan.FromMinutes(5);

    /// <summary>The key files for JWTs, which are read at startup; null for simple tokens.</summary>
    public JwtSettings? Jwt { get; init; }

    /// <summary>
    /// Returns null if v3 is disabled. Invalid values get their default and are reported by <see cref="V3Flags.Problems"/>.
    /// </summary>
    public static V3Settings? From(FlagValues flags)
    {
        if (!V3Flags.IsEnabled(flags))
        {
            return null;
        }

        var defaults = new V3Options();
        var jwt = JwtSettings.Parse(flags.Get(V3Flags.Token), out _);
        return new V3Settings(
            defaults with
            {
                TxnOpsMax = V3Flags.ParseLimit(flags, V3Flags.TxnOpsMax) ?? defaults.TxnOpsMax,
                RequestBytesMax = V3Flags.ParseLimit(flags, V3Flags.RequestBytesMax) ?? defaults.RequestBytesMax,
                StreamsPerConnectionMax = uint.TryParse(flags.Get(V3Flags.StreamsMax), out var streams) && streams is > 0 and < int.MaxValue
                    ? (int)streams
                    : defaults.StreamsPerConnectionMax,
                ClientPingIntervalMin = V3Flags.ParseDuration(flags, V3Flags.ClientPingIntervalMin, min: default) ?? GrpcGoMinPingInterval,
                PingInterval = V3Flags.ParseDuration(flags, V3Flags.PingInterval, PingTimeMin) ?? defaults.PingInterval,
                PingTimeout = V3Flags.ParseDuration(flags, V3Flags.PingTimeout, PingTimeMin) ?? defaults.PingTimeout,
                ProgressInterval = V3Flags.ParseDuration(flags, V3Flags.ProgressInterval, ProgressIntervalMin) ?? defaults.ProgressInterval,
                TokenTtl = flags.Get(V3Flags.TokenTtl) is > 0 and var seconds ? TimeSpan.FromSeconds(seconds) : defaults.TokenTtl,
                JwtTtl = jwt?.Ttl ?? defaults.JwtTtl,
                OpenCalls = [.. V3Flags.ParseOpenCalls(flags)],
                BcryptCost = V3Flags.ParseBcryptCost(flags) ?? defaults.BcryptCost,
            },
            flags.Get(V3Flags.Gateway),
            V3Flags.ParseQuota(flags) ?? 0,
            V3Flags.ParseCompactionRule(flags) ?? CompactionRule.KeepAll)
        {
            Jwt = jwt,
        };
    }
}
