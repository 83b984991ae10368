using System.Collections.Immutable;
using System.Globalization;
using Netcd.GoText;

namespace Netcd.Server.Options;

/// <summary>The settings that all members of a cluster should agree on, as one member reports them. Immutable.</summary>
/// <remarks>Clients can read them without a password, so a value is never a secret or a location.</remarks>
/// <param name="Values">The values by the name of their flag. One that has no effect on this member is left out.</param>
public sealed record SharedSettings(ImmutableSortedDictionary<string, string> Values)
{
    public const string TokenTtl = "auth-token-ttl";
    public const string JwtTtl = "auth-token ttl";
    public const string BcryptCost = "bcrypt-cost";
    public const string LimitsFile = "client-limits-file";

    internal const string BackupRetention = "backup-retention";
    internal const string BackupKeep = "backup-keep";
    internal const string PeriodicCheck = "corrupt-check-time";
    internal const string CompactionCheck = "compact-hash-check-time";

    private const string LeaseCheckpoint = "experimental-enable-lease-checkpoint";
    private const string BackupUrl = "backup-url";
    private const string BackupKey = "backup-key-file";
    private const string AutoCompaction = "auto-compaction-retention";
    private const string None = "none";
    private const int TextLengthMax = 200;
    private const int ValuesMax = 64;

    private static readonly ImmutableSortedDictionary<string, string> NoValues =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    internal bool HasBackup => Values.GetValueOrDefault(BackupUrl, None) != None;

    internal bool EncryptsBackup => Values.GetValueOrDefault(BackupKey, None) != None;

    internal KeepRule KeepRule => KeepRule.Parse(Values.GetValueOrDefault(BackupKeep, None)) ?? default;

    internal bool CheckpointsLeases => Values.GetValueOrDefault(LeaseCheckpoint) == Format(isOn: true);

    /// <summary>Whether a value may change while the member runs.</summary>
    internal bool MayChange => Values.GetValueOrDefault(LimitsFile, None) != None;

    internal CompactionRule CompactionRule => Values.GetValueOrDefault(AutoCompaction, None) switch
    {
        var text when GoDuration.TryParse(text, out var period) => new(period, Revisions: 0),
        var text when long.TryParse(text.Split(' ')[0], CultureInfo.InvariantCulture, out var count) => new(Period: default, count),
        _ => CompactionRule.KeepAll,
    };

    public static string Format(bool isOn) => isOn ? "true" : "false";

    /// <summary>Go's durations end at 292 years.</summary>
    public static string Format(TimeSpan? time) => time is { Ticks: var ticks }
        ? GoDuration.Format(Math.Min(ticks, long.MaxValue / TimeSpan.NanosecondsPerTick) * TimeSpan.NanosecondsPerTick)
        : None;

    /// <summary>For a path, which may be another on each machine.</summary>
    public static string FormatPresence(string? path) => string.IsNullOrEmpty(path) ? None : "set";

    /// <summary>Returns null unless the flag has a positive duration.</summary>
    internal TimeSpan? FindTime(string flag) =>
        GoDuration.TryParse(Values.GetValueOrDefault(flag, ""), out var time) && time > TimeSpan.Zero ? time : null;

    internal int? FindNumber(string flag) =>
        int.TryParse(Values.GetValueOrDefault(flag), CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>Returns the flags that both have, with different values.</summary>
    internal IEnumerable<string> FindDifferences(SharedSettings other) =>
        Values.Where(own => other.Values.GetValueOrDefault(own.Key, own.Value) != own.Value).Select(static own => own.Key);

    /// <param name="options">A member's options.</param>
    /// <param name="backupKeyId">The ID of its backup's key, which every object has in the clear; null without one.</param>
    internal static SharedSettings Of(MemberOptions options, string? backupKeyId)
    {
        var values = NoValues.SetItems(options.HostSettings).ToBuilder();
        values["heartbeat-interval"] = Format(options.HeartbeatInterval);
        values["election-timeout"] = Format(options.ElectionTimeout);
        values["pre-vote"] = Format(options.PreVote);
        values["strict-reconfig-check"] = Format(options.StrictReconfigCheck);
        values["max-learners"] = $"{options.LearnersMax}";
        values["standby-learners"] = Format(options.AddsStandbyLearners);
        values["enable-v3"] = Format(options.ServesV3);
        if (options.ServesV3)
        {
            var rule = options.CompactionRule;
            values[AutoCompaction] = rule == CompactionRule.KeepAll ? None
                : rule.Revisions > 0 ? $"{rule.Revisions} revisions"
                : Format(rule.Period);
            values["quota-backend-bytes"] = options.QuotaBytes < 0 ? None : $"{options.EffectiveQuotaBytes}";
            values["compact-near-quota"] = options.CompactsNearQuota ? $"{options.RevisionsKeptNearQuota}" : None;
            values["auto-disarm"] = Format(options.DisarmsNoSpace);
            values[PeriodicCheck] = Format(options.CorruptionChecks.PeriodicInterval);
            values[CompactionCheck] = Format(options.CorruptionChecks.CompactionInterval);
            values[LeaseCheckpoint] = Format(options.CheckpointsLeases);
            values["experimental-enable-lease-checkpoint-persist"] = Format(options.PersistsLeaseCheckpoints);
        }

        values[BackupUrl] = FormatPresence(options.Archive?.Url);
        if (options.Archive is { } archive)
        {
            values[BackupKey] = backupKeyId is null ? None : $"key {backupKeyId}";
            values[BackupRetention] = Format(archive.RetentionOrDefault);
            values[BackupKeep] = $"{archive.Keep}";
        }

        return new SharedSettings(values.ToImmutable());
    }

    /// <summary>Takes the values that a peer reports, as far as they are fit for a log.</summary>
    internal static SharedSettings Read(IReadOnlyDictionary<string, string> reported) => new(NoValues.SetItems(
        reported.Take(ValuesMax).Where(static one => one.Value is { Length: <= TextLengthMax } text && !text.Any(char.IsControl))));
}
