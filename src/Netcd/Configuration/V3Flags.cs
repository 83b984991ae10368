using System.Globalization;
using Netcd.Api.V3;
using Netcd.Flags;
using Netcd.GoText;
using Netcd.Server.Auth;
using Netcd.Server.Compaction;

namespace Netcd.Configuration;

/// <summary>The flags of the v3 API. Those inherited from etcd are read only while the API is enabled.</summary>
internal static class V3Flags
{
    private const int LimitMax = int.MaxValue / 4;

    public static readonly Flag<bool> Enable = new(
        "enable-v3", "true", FlagReaders.Boolean,
        "Serve etcd's v3 API, as gRPC and JSON, on the client URLs; with false, its data is kept.");

    public static readonly Flag<bool> Gateway = new(
        "enable-grpc-gateway", "true", FlagReaders.Boolean, "Also serve the v3 API as JSON, under /v3/ and /v3beta/.");

    public static readonly Flag<string> Quota = Text(
        "quota-backend-bytes", "0",
        "Space quota for v3 data, in bytes. 0 means 2 GiB, or less if memory is limited; a negative value disables it.");

    public static readonly Flag<string> CompactionMode = Text(
        "auto-compaction-mode", "periodic",
        "Whether --auto-compaction-retention is a duration (periodic) or a number of revisions (revision).");

    public static readonly Flag<string> CompactionRetention = Text(
        "auto-compaction-retention", "0",
        "v3 history to retain, such as 8h or 1000. In periodic mode a bare number means hours; 0 disables auto-compaction.");

    public static readonly Flag<string> TxnOpsMax = Text(
        "max-txn-ops", "128", "Maximum number of operations in each list of a v3 transaction.");

    public static readonly Flag<string> RequestBytesMax = Text(
        "max-request-bytes", "1572864", "Maximum size of a v3 request, in bytes.");

    public static readonly Flag<string> StreamsMax = Text(
        "max-concurrent-streams", "4294967295", "Maximum number of concurrent calls per gRPC connection, and of all JSON calls together.");

    public static readonly Flag<string> ClientPingIntervalMin = Text(
        "grpc-keepalive-min-time", "5s", "Minimum interval between a gRPC client's keepalive pings.");

    public static readonly Flag<string> PingInterval = Text(
        "grpc-keepalive-interval", "2h", "Idle time after which the server pings a gRPC client.");

    public static readonly Flag<string> PingTimeout = Text(
        "grpc-keepalive-timeout", "20s", "Time to wait for the response to that ping before closing the connection.");

    public static readonly Flag<string> ProgressInterval = new(
        "watch-progress-notify-interval", "10m", FlagReaders.Text,
        "Interval of progress notifications for v3 watches that request them.")
    {
        DeprecatedAlias = new Flag<string>("experimental-watch-progress-notify-interval", "10m", FlagReaders.Text, help: ""),
    };

    public static readonly Flag<int> TokenTtl = new(
        "auth-token-ttl", "300", FlagReaders.Count, "Seconds without use after which a simple token expires; 0 for the default.");

    public static readonly Flag<string> Token = Text(
        "auth-token", "simple", "The tokens of v3 users: simple, or jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=5m.");

    public static readonly Flag<string> OpenCalls = Text(
        "auth-open-calls", "", "v3 calls that anybody may make while authentication is on, such as MemberList; see 'netcd check'.");

    public static readonly Flag<int> BcryptCost = new(
        "bcrypt-cost", "10", FlagReaders.Count, "The cost of the hashes of new v3 passwords, from 4 to 31. Each step doubles the time.");

    public static IReadOnlyList<Flag> All { get; } =
    [
        Enable, Gateway, Quota, CompactionMode, CompactionRetention, TxnOpsMax, RequestBytesMax, StreamsMax, ClientPingIntervalMin,
        PingInterval,
        PingTimeout, ProgressInterval, Token, TokenTtl, OpenCalls, BcryptCost,
    ];

    /// <summary>
    /// Whether the v3 API is enabled. <c>--allow-v3-keys</c> leaves an etcd's v3 keys untouched, so it disables the API unless
    /// <c>--enable-v3</c> is also given.
    /// </summary>
    public static bool IsEnabled(FlagValues flags) => flags.Get(Enable) && (flags.IsSet(Enable) || !flags.Get(EtcdFlags.AllowV3Keys));

    /// <summary>Returns the flags that have no effect because the v3 API is disabled, each with the reason.</summary>
    public static IReadOnlyDictionary<Flag, string> WithoutEffect(FlagValues flags)
    {
        var reason = $"the v3 API is off, see {(flags.Get(Enable) ? EtcdFlags.AllowV3Keys : Enable)}";
        return All.Where(flag => flag is not Flag<bool> && !IsEnabled(flags)).ToDictionary(static flag => flag, _ => reason);
    }

    /// <summary>Validates the flags if the v3 API is enabled.</summary>
    public static IEnumerable<string> Problems(FlagValues flags)
    {
        if (!IsEnabled(flags))
        {
            yield break;
        }

        if (JwtSettings.Parse(flags.Get(Token), out var problem) is null && problem is not null)
        {
            yield return $"{flags.NameOf(Token)}: {problem}";
        }

        foreach (var call in ParseOpenCalls(flags).Except(V3Options.OpenableCalls))
        {
            yield return $"{flags.NameOf(OpenCalls)}: invalid value {StrayText.Sanitize(call)} (give some of "
                + $"{string.Join(',', V3Options.OpenableCalls)})";
        }

        if (ParseQuota(flags) is null)
        {
            yield return $"{flags.NameOf(Quota)}: invalid value {StrayText.Sanitize(flags.Get(Quota))} (give a number of bytes)";
        }

        if (flags.Get(CompactionMode) is not ("" or "periodic" or "revision"))
        {
            yield return $"{flags.NameOf(CompactionMode)}: invalid value {StrayText.Sanitize(flags.Get(CompactionMode))} (give periodic "
                + $"or revision)";
        }
        else if (ParseCompactionRule(flags) is null)
        {
            yield return $"{flags.NameOf(CompactionRetention)}: invalid value {StrayText.Sanitize(flags.Get(CompactionRetention))} "
                + "(give a time such as 8h or, with --auto-compaction-mode=revision, a number of revisions)";
        }

        if (!uint.TryParse(flags.Get(StreamsMax), NumberStyles.None, CultureInfo.InvariantCulture, out _))
        {
            yield return $"{flags.NameOf(StreamsMax)}: invalid value {StrayText.Sanitize(flags.Get(StreamsMax))} (give a whole number "
                + $"up to {uint.MaxValue})";
        }

        foreach (var flag in (Flag<string>[])[ClientPingIntervalMin, PingInterval, PingTimeout, ProgressInterval])
        {
            if (!TryParseDuration(flags.Get(flag), out _))
            {
                yield return $"{flags.NameOf(flag)}: invalid value {StrayText.Sanitize(flags.Get(flag))} (give a time such as "
                    + $"{flag.DefaultText})";
            }
        }

        foreach (var flag in (Flag<string>[])[TxnOpsMax, RequestBytesMax])
        {
            if (ParseLimit(flags, flag) is null)
            {
                yield return $"{flags.NameOf(flag)}: invalid value {StrayText.Sanitize(flags.Get(flag))} (give a whole number from 1 "
                    + $"to {LimitMax})";
            }
        }
    }

    /// <summary>Warns about values that etcd also accepts but that are probably a mistake.</summary>
    public static IEnumerable<string> Warnings(FlagValues flags)
    {
        if (!IsEnabled(flags))
        {
            yield break;
        }

        foreach (var flag in ((Flag<string>[])[TxnOpsMax, RequestBytesMax]).Where(flag => ParsePositive(flags.Get(flag)) > LimitMax))
        {
            yield return $"{flags.NameOf(flag)} is lowered to {LimitMax}, which is the most that netcd supports";
        }

        if (ParseBcryptCost(flags) is null)
        {
            yield return $"{flags.NameOf(BcryptCost)} is not from {PasswordHash.CostMin} to {PasswordHash.CostMax}, "
                + $"so {PasswordHash.DefaultCost} is used, as in etcd";
        }

        var jwt = JwtSettings.Parse(flags.Get(Token), out _);
        foreach (var option in jwt?.UnknownOptions ?? [])
        {
            yield return $"{flags.NameOf(Token)}: the unknown option {StrayText.Sanitize(option)} is ignored, as in etcd "
                + "(the options are sign-method, pub-key, priv-key and ttl)";
        }

        if (jwt is { Ttl: null } && flags.IsSet(TokenTtl))
        {
            yield return $"{flags.NameOf(TokenTtl)} does not apply to JWTs, as in etcd (add ttl=TIME to {flags.NameOf(Token)})";
        }

        if (ParseCompactionRule(flags) is { Revisions: > 0 and var revisions } && char.IsLetter(flags.Get(CompactionRetention)[^1]))
        {
            yield return $"{flags.NameOf(CompactionRetention)} is a time, which revision mode reads as {revisions} revisions to "
                + $"keep, as in etcd; "
                + "to compact old revisions, give a number or use periodic mode";
        }
    }

    public static string[] ParseOpenCalls(FlagValues flags) =>
        flags.Get(OpenCalls).Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>Returns the cost, or null if bcrypt has no such cost.</summary>
    public static int? ParseBcryptCost(FlagValues flags) =>
        flags.Get(BcryptCost) is >= PasswordHash.CostMin and <= PasswordHash.CostMax and var cost ? cost : null;

    /// <summary>The quota in bytes: 0 for the default, -1 for none, null if the value is invalid.</summary>
    public static long? ParseQuota(FlagValues flags) =>
        // Configuration generators write large numbers as 8.589934592e+09.
        decimal.TryParse(flags.Get(Quota), NumberStyles.Float, CultureInfo.InvariantCulture, out var bytes)
        && bytes == decimal.Truncate(bytes)
            && bytes <= long.MaxValue
                ? (long)Math.Max(bytes, -1)
                : null;

    /// <summary>Returns the auto-compaction rule, or null if the value is invalid.</summary>
    public static CompactionRule? ParseCompactionRule(FlagValues flags)
    {
        var isByRevisions = flags.Get(CompactionMode) == "revision";
        var text = flags.Get(CompactionRetention);
        if (text.Length == 0)
        {
            return CompactionRule.KeepAll;
        }

        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
        {
            return number < 0 ? null
                : isByRevisions ? new CompactionRule(Period: default, number)
                : new CompactionRule(TimeSpan.FromHours(Math.Min(number, (long)TimeSpan.MaxValue.TotalHours)), Revisions: 0);
        }

        return !GoDuration.TryParse(text, out var period) || period < TimeSpan.Zero ? null
            : isByRevisions ? new CompactionRule(Period: default, (long)period.TotalNanoseconds) // As in etcd, so 1h keeps all.
            : new CompactionRule(period, Revisions: 0);
    }

    /// <summary>Returns a positive limit, lowered to what netcd can hold, or null if the value is invalid.</summary>
    public static int? ParseLimit(FlagValues flags, Flag<string> flag) =>
        ParsePositive(flags.Get(flag)) is { } count ? (int)Math.Min(count, LimitMax) : null;

    private static decimal? ParsePositive(string text) =>
        decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var count) && count > 0 && decimal.IsInteger(count)
            ? count
            : null;

    /// <summary>
    /// Returns a duration, clamped between <paramref name="min"/> and the timer maximum of 49 days. Null means the default, which etcd
    /// also uses for 0.
    /// </summary>
    public static TimeSpan? ParseDuration(FlagValues flags, Flag<string> flag, TimeSpan min) =>
        TryParseDuration(flags.Get(flag), out var time) && time > TimeSpan.Zero
            ? TimeSpan.FromTicks(Math.Clamp(time.Ticks, min.Ticks, 49 * TimeSpan.TicksPerDay))
            : null;

    /// <summary>Parses a Go duration. As in etcd's configuration files, a bare number is in nanoseconds.</summary>
    public static bool TryParseDuration(string text, out TimeSpan time)
    {
        if (long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var ns))
        {
            time = TimeSpan.FromTicks(ns / TimeSpan.NanosecondsPerTick);
            return true;
        }

        return GoDuration.TryParse(text, out time);
    }

    private static Flag<string> Text(string name, string defaultText, string help) => new(name, defaultText, FlagReaders.Text, help);
}
