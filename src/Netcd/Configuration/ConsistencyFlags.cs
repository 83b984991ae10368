using Netcd.Flags;
using Netcd.Server.Corruption;

namespace Netcd.Configuration;

/// <summary>The flags of the corruption checks and of lease checkpoints.</summary>
internal static class ConsistencyFlags
{
    public static readonly Flag<string> PeriodicInterval = Duration(
        "corrupt-check-time", "0s",
        "Interval at which the leader compares the members' v3 keys and raises the CORRUPT alarm; 0s for never.");

    public static readonly Flag<string> CompactionInterval = Duration(
        "compact-hash-check-time", "1m", "Interval at which the leader looks for new compactions to compare, with CompactHashCheck.");

    public static IReadOnlyList<Flag> All { get; } =
    [
        FeatureGates.InitialCorruptCheck, PeriodicInterval, FeatureGates.CompactHashCheck, CompactionInterval,
        FeatureGates.LeaseCheckpoint, FeatureGates.LeaseCheckpointPersist,
    ];

    public static CorruptionCheckOptions ReadChecks(FlagValues flags) => new()
    {
        ChecksAtStart = flags.Get(FeatureGates.InitialCorruptCheck),
        PeriodicInterval = V3Flags.ParseDuration(flags, PeriodicInterval, min: default),
        CompactionInterval = flags.Get(FeatureGates.CompactHashCheck)
            ? V3Flags.ParseDuration(flags, CompactionInterval, min: default)
            : null,
    };

    public static IEnumerable<string> Problems(FlagValues flags)
    {
        if (!V3Flags.TryParseDuration(flags.Get(PeriodicInterval), out _))
        {
            yield return $"{flags.NameOf(PeriodicInterval)}: invalid value {StrayText.Sanitize(flags.Get(PeriodicInterval))} "
                + "(give a time such as 4h)";
        }

        if (flags.Get(FeatureGates.CompactHashCheck) && V3Flags.ParseDuration(flags, CompactionInterval, min: default) is null)
        {
            yield return $"{flags.NameOf(CompactionInterval)} must be >0 (set to {StrayText.Sanitize(flags.Get(CompactionInterval))}; "
                + "give a time such as 1m)";
        }
    }

    private static Flag<string> Duration(string name, string defaultText, string help) => new(name, defaultText, FlagReaders.Text, help)
    {
        DeprecatedAlias = new Flag<string>($"experimental-{name}", defaultText, FlagReaders.Text, help: ""),
    };
}
