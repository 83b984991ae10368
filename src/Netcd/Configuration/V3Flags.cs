using Netcd.Api.V3;
using Netcd.Flags;
using Netcd.Server.Admission;
using Netcd.Server.Options;

namespace Netcd.Configuration;

/// <summary>The flags of the v3 API. Those inherited from etcd are read only while the API is enabled.</summary>
internal static class V3Flags
{
    /// <summary>The most that netcd can hold of a limit.</summary>
    public const int LimitMax = int.MaxValue / 4;

    /// <summary>A request must fit into a record of the WAL, which has 64 MiB.</summary>
    public const int RequestLimitMax = 63 << 20;

    private static readonly V3Options Defaults = new();

    public static readonly Flag<bool> Enable = new(
        "enable-v3", "true", FlagReaders.Boolean,
        "Serve etcd's v3 API, as gRPC and JSON, on the client URLs; with false, its data is kept.");

    public static readonly Flag<bool> Gateway = new(
        "enable-grpc-gateway", "true", FlagReaders.Boolean, "Also serve the v3 API as JSON, under /v3/ and /v3beta/.");

    public static readonly Flag<long> Quota = V3FlagReaders.Late(
        "quota-backend-bytes", "0", V3FlagReaders.Quota, "a number of bytes",
        "Space quota for v3 data, in bytes. 0 means 2 GiB; a negative value disables it.");

    public static readonly Flag<string> CompactionMode = Text(
        "auto-compaction-mode", "periodic",
        "Whether --auto-compaction-retention is a duration (periodic) or a number of revisions (revision).");

    public static readonly Flag<(TimeSpan Period, long Revisions)> CompactionRetention = V3FlagReaders.Late(
        "auto-compaction-retention", "0", V3FlagReaders.Retention,
        "a time such as 8h or, with --auto-compaction-mode=revision, a number of revisions",
        "Old v3 revisions to retain, such as 8h or 1000. In periodic mode a bare number means hours; 0 disables auto-compaction.");

    public static readonly Flag<long> CompactNearQuota = V3FlagReaders.Late(
        "compact-near-quota", "off", V3FlagReaders.RevisionsOrOff, "off, or the number of revisions to keep, such as 1000",
        "Compact the oldest v3 revisions near the quota or the memory limit, but keep at least this many revisions.");

    public static readonly Flag<bool> AutoDisarm = new(
        "auto-disarm", "true", FlagReaders.Boolean,
        "Disarm a NOSPACE alarm that a netcd member raised, once all members have free space again; with false it stays, as in etcd.");

    public static readonly Flag<int> TxnOpsMax = Limit(
        "max-txn-ops", Defaults.TxnOpsMax, "Maximum number of operations in each list of a v3 transaction.");

    public static readonly Flag<int> RequestBytesMax = Limit(
        "max-request-bytes", Defaults.RequestBytesMax, "Maximum size of a v3 request, in bytes.");

    public static readonly Flag<int> StreamsMax = V3FlagReaders.Late(
        "max-concurrent-streams", $"{uint.MaxValue}", V3FlagReaders.Streams, $"a whole number up to {uint.MaxValue}",
        "Maximum number of concurrent calls per gRPC connection, and of all JSON calls together.");

    public static readonly Flag<TimeSpan> ClientPingIntervalMin = Duration(
        "grpc-keepalive-min-time", Defaults.ClientPingIntervalMin, "Minimum interval between a gRPC client's keepalive pings.");

    public static readonly Flag<TimeSpan> PingInterval = Duration(
        "grpc-keepalive-interval", Defaults.PingInterval, "Idle time after which the server pings a gRPC client.");

    public static readonly Flag<TimeSpan> PingTimeout = Duration(
        "grpc-keepalive-timeout", Defaults.PingTimeout, "Time to wait for the response to that ping before closing the connection.");

    public static readonly Flag<TimeSpan> ProgressInterval = Duration(
        "watch-progress-notify-interval", Defaults.ProgressInterval, "Interval of progress notifications for v3 watches that request them.",
        wasExperimental: true);

    public static readonly Flag<int> TokenTtl = new(
        "auth-token-ttl", $"{(int)Defaults.TokenTtl.TotalSeconds}", FlagReaders.Count,
        "Seconds without use after which a simple token expires; 0 for the default.");

    public static readonly Flag<string> Token = Text(
        "auth-token", "simple", "The tokens of v3 users: simple, or jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=5m.");

    public static readonly Flag<string> OpenCalls = Text(
        "auth-open-calls", "", "v3 calls that anybody may make while authentication is on, such as MemberList; see 'netcd check'.");

    public static readonly Flag<string> CallRoles = new(
        "auth-call-roles", "", FlagReaders.Text,
        "v3 roles that may make a call besides root, such as Snapshot=backup,Scrub=monitor. A snapshot reveals all data.")
    {
        Accumulates = true,
    };

    public static readonly Flag<int> BcryptCost = new(
        "bcrypt-cost", $"{Defaults.BcryptCost}", FlagReaders.Count,
        "The cost of the hashes of new v3 passwords, from 4 to 31. Each step doubles the time.");

    public static IReadOnlyList<Flag> All { get; } =
    [
        Enable, Gateway, Quota, CompactionMode, CompactionRetention, CompactNearQuota, AutoDisarm, TxnOpsMax, RequestBytesMax, StreamsMax,
        ClientPingIntervalMin, PingInterval,
        PingTimeout, ProgressInterval, Token, TokenTtl, OpenCalls, CallRoles, BcryptCost,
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

        foreach (var (call, role) in ParseCallRoles(flags).Where(
            static grant => grant.Role.Length == 0 || !V3Options.GrantableCalls.Contains(grant.Call)))
        {
            yield return $"{flags.NameOf(CallRoles)}: invalid value {StrayText.Sanitize($"{call}={role}")} (give CALL=ROLE, with a call of "
                + $"{string.Join(',', V3Options.GrantableCalls)})";
        }

        string[] problems =
        [
            .. flags.LateProblems(Quota, CompactNearQuota),
            .. flags.Get(CompactionMode) is "" or "periodic" or "revision"
                ? flags.LateProblems(CompactionRetention)
                : [$"{flags.NameOf(CompactionMode)}: invalid value {StrayText.Sanitize(flags.Get(CompactionMode))} "
                    + "(give periodic or revision)"],
            .. flags.LateProblems(
                StreamsMax, ClientPingIntervalMin, PingInterval, PingTimeout, ProgressInterval, TxnOpsMax, RequestBytesMax),
        ];
        foreach (var invalid in problems)
        {
            yield return invalid;
        }
    }

    /// <summary>Warns about values that etcd also accepts but that are probably a mistake.</summary>
    public static IEnumerable<string> Warnings(FlagValues flags)
    {
        if (!IsEnabled(flags))
        {
            yield break;
        }

        (Flag<int> Flag, int Max)[] limits = [(TxnOpsMax, LimitMax), (RequestBytesMax, RequestLimitMax)];
        foreach (var (flag, max) in limits.Where(limit => flags.Get(limit.Flag) > limit.Max))
        {
            yield return $"{flags.NameOf(flag)} is lowered to {max}, which is the most that netcd supports";
        }

        if (ParseBcryptCost(flags) is null)
        {
            yield return $"{flags.NameOf(BcryptCost)} is not from {PasswordHash.CostMin} to {PasswordHash.CostMax}, "
                + $"so {PasswordHash.DefaultCost} is used, as in etcd";
        }

        foreach (var call in ParseCallRoles(flags).Select(static grant => grant.Call).Intersect(ParseOpenCalls(flags)))
        {
            yield return $"{flags.NameOf(CallRoles)} does not restrict {call}, since {flags.NameOf(OpenCalls)} opens it to anybody";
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

        if (CompactionRuleOf(flags) is { Revisions: > 0 and var revisions } && char.IsLetter(flags.TextOf(CompactionRetention)[^1]))
        {
            yield return $"{flags.NameOf(CompactionRetention)} is a time, which revision mode reads as {revisions} revisions to "
                + $"keep, as in etcd; "
                + "to compact old revisions, give a number or use periodic mode";
        }
    }

    public static string[] ParseOpenCalls(FlagValues flags) =>
        flags.Get(OpenCalls).Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    /// <summary>Parses CALL=ROLE pairs. A missing role is empty.</summary>
    public static IEnumerable<(string Call, string Role)> ParseCallRoles(FlagValues flags) =>
        from grant in flags.Get(CallRoles).Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
        let parts = grant.Split('=', count: 2, StringSplitOptions.TrimEntries)
        select (parts[0], parts.ElementAtOrDefault(1) ?? "");

    /// <summary>Returns the cost, or null if bcrypt has no such cost.</summary>
    public static int? ParseBcryptCost(FlagValues flags) =>
        flags.Get(BcryptCost) is >= PasswordHash.CostMin and <= PasswordHash.CostMax and var cost ? cost : null;

    public static CompactionRule CompactionRuleOf(FlagValues flags)
    {
        var (period, revisions) = flags.Get(CompactionRetention);
        return flags.Get(CompactionMode) == "revision" ? new(Period: default, revisions) : new(period, Revisions: 0);
    }

    private static Flag<int> Limit(string name, int defaultValue, string help) =>
        V3FlagReaders.Late(name, $"{defaultValue}", V3FlagReaders.Limit, $"a whole number from 1 to {LimitMax}", help);

    private static Flag<TimeSpan> Duration(string name, TimeSpan defaultValue, string help, bool wasExperimental = false)
    {
        var text = V3FlagReaders.Format(defaultValue);
        return V3FlagReaders.Late(name, text, V3FlagReaders.Duration, $"a time such as {text}", help, wasExperimental);
    }

    private static Flag<string> Text(string name, string defaultText, string help) => new(name, defaultText, FlagReaders.Text, help);
}
