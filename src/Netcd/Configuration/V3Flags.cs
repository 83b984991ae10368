using System.Globalization;
using Netcd.Flags;
using Netcd.GoText;
using Netcd.Server.Compaction;

namespace Netcd.Configuration;

/// <summary>The flags of the v3 API. Those inherited from etcd are read only while the API is enabled.</summary>
internal static class V3Flags
{
    public static readonly Flag<bool> Enable = new(
        "enable-v3", "true", FlagReaders.Boolean,
        "Serve etcd's v3 API beside the v2 API: gRPC and JSON on the client port. With false, its data is still kept.");

    public static readonly Flag<bool> Gateway = new(
        "enable-grpc-gateway", "true", FlagReaders.Boolean, "Serve the v3 API as JSON, too, below /v3/ and /v3beta/.");

    public static readonly Flag<string> Quota = Text(
        "quota-backend-bytes", "0",
        "How much room the keys of the v3 API may take, 0 for 2 GiB or what fits into memory, negative for any.");

    public static readonly Flag<string> CompactionMode = Text(
        "auto-compaction-mode", "periodic", "Whether the next flag is a time (periodic) or a number of revisions (revision).");

    public static readonly Flag<string> CompactionRetention = Text(
        "auto-compaction-retention", "0",
        "Which old revisions of the v3 API are kept, such as 8h or 1000; a bare number of periodic is in hours, 0 keeps all.");

    public static readonly Flag<string> TxnOpsMax = Text(
        "max-txn-ops", "128", "How many requests each list of a transaction of the v3 API may have.");

    public static readonly Flag<string> RequestBytesMax = Text(
        "max-request-bytes", "1572864", "How many bytes a request of the v3 API may have in the log.");

    public static readonly Flag<string> StreamsMax = Text(
        "max-concurrent-streams", "4294967295", "How many calls a connection of gRPC may have at once.");

    public static readonly Flag<string> ClientPingIntervalMin = Text(
        "grpc-keepalive-min-time", "5s", "How long clients of gRPC must wait before they ask again whether the server is there.");

    public static readonly Flag<string> PingInterval = Text(
        "grpc-keepalive-interval", "2h", "After which silence clients of gRPC are asked whether they are there.");

    public static readonly Flag<string> PingTimeout = Text(
        "grpc-keepalive-timeout", "20s", "How long they may take to answer that.");

    public static readonly Flag<string> ProgressInterval = new(
        "watch-progress-notify-interval", "10m", FlagReaders.Text,
        "How often watches of the v3 API that ask for it hear that nothing happened.")
    {
        DeprecatedAlias = new Flag<string>("experimental-watch-progress-notify-interval", "10m", FlagReaders.Text, help: ""),
    };

    public static readonly Flag<int> TokenTtl = new(
        "auth-token-ttl", "3600", FlagReaders.Count, "Seconds for which a token of the v3 API is valid; 0 for the default.");

    public static IReadOnlyList<Flag> All { get; } =
    [
        Enable, Gateway, Quota, CompactionMode, CompactionRetention, TxnOpsMax, RequestBytesMax, StreamsMax, ClientPingIntervalMin,
        PingInterval,
        PingTimeout, ProgressInterval, TokenTtl,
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

        if (ParseQuota(flags) is null)
        {
            yield return $"{flags.NameOf(Quota)}: invalid value {StrayText.Sanitize(flags.Get(Quota))} (give a number of bytes)";
        }

        if (flags.Get(CompactionMode) is not ("periodic" or "revision"))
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
                    + $"to {int.MaxValue / 4})";
            }
        }
    }

    /// <summary>Warns about values that etcd also accepts but that are probably a mistake.</summary>
    public static IEnumerable<string> Warnings(FlagValues flags)
    {
        if (IsEnabled(flags) && ParseCompactionRule(flags) is { Revisions: > 0 and var revisions }
            && char.IsLetter(flags.Get(CompactionRetention)[^1]))
        {
            yield return $"{flags.NameOf(CompactionRetention)} is a time, which the mode revision takes for {revisions} revisions to "
                + $"keep, as in etcd; "
                + "to have old revisions compacted, give a number or the mode periodic";
        }
    }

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

    /// <summary>Returns a positive limit, or null if the value is invalid.</summary>
    public static int? ParseLimit(FlagValues flags, Flag<string> flag) =>
        int.TryParse(flags.Get(flag), NumberStyles.None, CultureInfo.InvariantCulture, out var count)
        && count is > 0 and <= int.MaxValue / 4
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
    private static bool TryParseDuration(string text, out TimeSpan time)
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
