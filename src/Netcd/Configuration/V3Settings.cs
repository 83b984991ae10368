using Netcd.Api.V3;
using Netcd.Flags;

namespace Netcd.Configuration;

/// <summary>The settings of the v3 API. Immutable.</summary>
/// <param name="Options">Its limits.</param>
/// <param name="HasGateway">Whether the JSON gateway is enabled.</param>
internal sealed record V3Settings(V3Options Options, bool HasGateway)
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
                TxnOpsMax = Math.Min(flags.Get(V3Flags.TxnOpsMax), V3Flags.LimitMax),
                RequestBytesMax = Math.Min(flags.Get(V3Flags.RequestBytesMax), V3Flags.RequestLimitMax),
                StreamsPerConnectionMax = flags.Get(V3Flags.StreamsMax),
                ClientPingIntervalMin = AtLeast(flags.Get(V3Flags.ClientPingIntervalMin), min: default) ?? GrpcGoMinPingInterval,
                PingInterval = AtLeast(flags.Get(V3Flags.PingInterval), PingTimeMin) ?? defaults.PingInterval,
                PingTimeout = AtLeast(flags.Get(V3Flags.PingTimeout), PingTimeMin) ?? defaults.PingTimeout,
                ProgressInterval = AtLeast(flags.Get(V3Flags.ProgressInterval), ProgressIntervalMin) ?? defaults.ProgressInterval,
                TokenTtl = flags.Get(V3Flags.TokenTtl) is > 0 and var seconds ? TimeSpan.FromSeconds(seconds) : defaults.TokenTtl,
                JwtTtl = jwt?.Ttl ?? defaults.JwtTtl,
                OpenCalls = [.. V3Flags.ParseOpenCalls(flags)],
                CallRoles = [.. V3Flags.ParseCallRoles(flags)],
                BcryptCost = V3Flags.ParseBcryptCost(flags) ?? defaults.BcryptCost,
            },
            flags.Get(V3Flags.Gateway))
        {
            Jwt = jwt,
        };
    }

    /// <summary>Raises a time to a minimum. Returns null for 0 or less, which etcd reads as the default.</summary>
    private static TimeSpan? AtLeast(TimeSpan time, TimeSpan min) => time <= TimeSpan.Zero ? null : time < min ? min : time;
}
