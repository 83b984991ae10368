using Netcd.Flags;
using Netcd.Server.Options;

namespace Netcd.Configuration;

/// <summary>The flags of the corruption checks, of the scrub and of lease checkpoints.</summary>
internal static class ConsistencyFlags
{
    public static readonly Flag<TimeSpan> PeriodicInterval = Duration(
        "corrupt-check-time", "0s",
        "Interval at which the leader compares the members' v3 keys and raises the CORRUPT alarm; 0s for never.");

    public static readonly Flag<TimeSpan> CompactionInterval = Duration(
        "compact-hash-check-time", "1m", "Interval at which the leader looks for new compactions to compare, with CompactHashCheck.");

    public static readonly Flag<bool> ComputedHashes = new(
        "compare-computed-hashes", "true", FlagReaders.Boolean,
        "Ask etcd members for new hashes of their v3 keys, which delays their writes; with false, only for those stored at compactions.");

    public static readonly Flag<TimeSpan> ScrubInterval = V3FlagReaders.Late(
        "scrub-interval", "24h", V3FlagReaders.Duration, "a time such as 24h",
        "Interval at which the member reads its files to find damage; 0s for only on request.");

    public static IReadOnlyList<Flag> All { get; } =
    [
        FeatureGates.InitialCorruptCheck, PeriodicInterval, FeatureGates.CompactHashCheck, CompactionInterval, ComputedHashes,
        FeatureGates.LeaseCheckpoint, FeatureGates.LeaseCheckpointPersist, ScrubInterval,
    ];

    public static CorruptionCheckOptions ReadChecks(FlagValues flags) => new()
    {
        ChecksAtStart = flags.Get(FeatureGates.InitialCorruptCheck),
        PeriodicInterval = IntervalOf(flags, PeriodicInterval),
        CompactionInterval = flags.Get(FeatureGates.CompactHashCheck) ? IntervalOf(flags, CompactionInterval) : null,
        AsksForComputedHashes = flags.Get(ComputedHashes),
    };

    public static TimeSpan? ReadScrubInterval(FlagValues flags) => IntervalOf(flags, ScrubInterval);

    public static IEnumerable<string> Problems(FlagValues flags)
    {
        foreach (var problem in flags.LateProblems(PeriodicInterval).Concat(flags.LateProblems(ScrubInterval)))
        {
            yield return problem;
        }

        if (flags.Get(FeatureGates.CompactHashCheck)
            && (flags.LateProblems(CompactionInterval).Any() || IntervalOf(flags, CompactionInterval) is null))
        {
            yield return $"{flags.NameOf(CompactionInterval)} must be >0 (set to {StrayText.Sanitize(flags.TextOf(CompactionInterval))}; "
                + "give a time such as 1m)";
        }
    }

    private static TimeSpan? IntervalOf(FlagValues flags, Flag<TimeSpan> flag) => flags.Get(flag) is { Ticks: > 0 } time ? time : null;

    private static Flag<TimeSpan> Duration(string name, string defaultText, string help) =>
        V3FlagReaders.Late(name, defaultText, V3FlagReaders.Duration, "a time such as 4h", help, wasExperimental: true);
}
