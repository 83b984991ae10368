using System.Collections.Immutable;
using Netcd.Flags;
using Netcd.Platform;
using Netcd.Raft;
using Netcd.Server.Lifecycle;
using Netcd.Server.Options;

namespace Netcd.Configuration;

/// <summary>Maps the flags to the member's options.</summary>
internal static class MemberOptionsFactory
{
    /// <summary>Whether the data directory holds a WAL. If so, the member restarts and the --initial-* flags are ignored.</summary>
    public static bool MemberExists(NetcdSettings settings)
    {
        var walDir = settings.WalDir ?? Path.Combine(settings.DataDir, "member", "wal");
        try
        {
            return (Directory.Exists(walDir) && Directory.EnumerateFiles(walDir, "*.wal").Any())
                || File.Exists(Path.Combine(settings.DataDir, "member", "repair")); // Its WAL may be set aside.
        }
        catch (UnauthorizedAccessException)
        {
            return true; // Opening it will report the error.
        }
    }

    /// <summary>Reads the flags, and no file.</summary>
    public static MemberOptions From(FlagValues flags) => new()
    {
        Name = flags.Get(EtcdFlags.Name),
        Build = VersionText.Build,
        DataDirectory = flags.Get(EtcdFlags.DataDir) is { Length: > 0 } dataDir ? dataDir : $"{flags.Get(EtcdFlags.Name)}.etcd",
        WalDirectory = flags.Get(EtcdFlags.WalDir) is { Length: > 0 } walDir ? walDir : null,
        AdvertiseClientUrls = [.. flags.Get(EtcdFlags.AdvertiseClientUrls).Texts],
        InitialCluster = ParseInitialMembers(flags),
        InitialClusterToken = flags.Get(EtcdFlags.InitialClusterToken),
        AdvertisePeerUrls = [.. flags.Get(EtcdFlags.InitialAdvertisePeerUrls).Texts],
        ListenPeerUrls = [.. flags.Get(EtcdFlags.ListenPeerUrls).Urls.Select(url => url.ToString())],
        JoinsExisting = flags.Get(EtcdFlags.InitialClusterState) != "new",
        ForceNewCluster = flags.Get(EtcdFlags.ForceNewCluster) || StatefulSetFlags.IsSurvivor(flags),
        ForcesOnce = StatefulSetFlags.IsSurvivor(flags),
        ForceDespiteQuorum = flags.Get(EtcdFlags.ForceDespiteQuorum),
        StrictReconfigCheck = flags.Get(EtcdFlags.StrictReconfigCheck),
        LearnersMax = flags.Get(EtcdFlags.MaxLearners),
        Repairs = flags.Get(EtcdFlags.AutoRepair),
        RestartsForRepair = true,
        AvoidsLeadership = flags.Get(EtcdFlags.AvoidLeadership) || StatefulSetFlags.AvoidsLeadership(flags),
        AddsStandbyLearners = flags.Get(EtcdFlags.StandbyLearners),
        PreVote = flags.Get(EtcdFlags.PreVote),
        AdvancesElectionTicks = flags.Get(EtcdFlags.InitialElectionTickAdvance),
        SnapshotCount = NonZero(flags, EtcdFlags.SnapshotCount),
        SnapshotCatchUpEntries = NonZero(flags, EtcdFlags.SnapshotCatchUpEntries),
        HeartbeatInterval = TimeSpan.FromMilliseconds(flags.Get(EtcdFlags.HeartbeatInterval)),
        ElectionTimeout = TimeSpan.FromMilliseconds(flags.Get(EtcdFlags.ElectionTimeout)),
        SnapshotsMax = flags.Get(EtcdFlags.MaxSnapshots),
        WalsMax = flags.Get(EtcdFlags.MaxWals),
        MayExceedWalsMax = !flags.IsSet(EtcdFlags.MaxWals),
        Dialect = flags.Get(EtcdFlags.Dialect) switch
        {
            "" => null,
            "2.3" => Dialect.Etcd23,
            _ => Dialect.Etcd34,
        },
        RequestedVersion = Version.TryParse(flags.Get(EtcdFlags.Dialect), out var requested) ? requested : null,
        StandsFor = flags.Get(EtcdFlags.Dialect).Length == 0 ? ReleaseStamp.Read() : null,
        AllowV3Keys = flags.Get(EtcdFlags.AllowV3Keys),
        ServesV3 = V3Flags.IsEnabled(flags),
        QuotaBytes = V3Flags.IsEnabled(flags) ? flags.Get(V3Flags.Quota) : 0,
        CompactionRule = V3Flags.IsEnabled(flags) ? V3Flags.CompactionRuleOf(flags) : CompactionRule.KeepAll,
        CompactsNearQuota = V3Flags.IsEnabled(flags) && flags.Get(V3Flags.CompactNearQuota) >= 0,
        RevisionsKeptNearQuota = V3Flags.IsEnabled(flags) ? Math.Max(flags.Get(V3Flags.CompactNearQuota), 0) : 0,
        DisarmsNoSpace = flags.Get(V3Flags.AutoDisarm),
        CorruptionChecks = ConsistencyFlags.ReadChecks(flags),
        ScrubInterval = ConsistencyFlags.ReadScrubInterval(flags),
        CheckpointsLeases = flags.Get(FeatureGates.LeaseCheckpoint),
        PersistsLeaseCheckpoints = flags.Get(FeatureGates.LeaseCheckpointPersist),
        Archive = BackupFlags.Read(flags),
        EndsBackup = BackupFlags.IsEnded(flags),
        WatchHistory = flags.Get(EtcdFlags.WatchHistory),
        WarningApplyDuration = flags.Get(LogFlags.WarningApply),
        WarningUnaryDuration = LogFlags.WarningUnaryOf(flags),
        Seed = (ulong)Random.Shared.NextInt64(),
    };

    /// <summary>Returns the options to start the member with, now that its directories can be examined.</summary>
    public static MemberOptions Create(NetcdSettings settings) => settings.Member with
    {
        WalDirectory = ResolveWalDirectory(settings),
    };

    /// <summary>Returns the value of --initial-cluster, which defaults to this member alone.</summary>
    public static string InitialClusterText(FlagValues flags) => flags.IsSet(EtcdFlags.InitialCluster)
        ? flags.Get(EtcdFlags.InitialCluster)
        : string.Join(',', flags.Get(EtcdFlags.InitialAdvertisePeerUrls).Texts.Select(url => $"{flags.Get(EtcdFlags.Name)}={url}"));

    /// <summary>Returns the default for 0, as etcd does.</summary>
    private static ulong NonZero(FlagValues flags, Flag<ulong> flag) =>
        flags.Get(flag) is > 0 and var value ? value : flag.Default;

    /// <summary>
    /// Returns the WAL directory, or null if it is the default location. A directory that resolves to a place inside the data directory
    /// is expressed as a path under it.
    /// </summary>
    private static string? ResolveWalDirectory(NetcdSettings settings)
    {
        if (settings.WalDir is null)
        {
            return null;
        }

        var relative = Path.GetRelativePath(SystemFiles.Current.RealPath(settings.DataDir), SystemFiles.Current.RealPath(settings.WalDir));
        return relative == Path.Combine("member", "wal") ? null
            : relative.Split(Path.DirectorySeparatorChar) is ["."] or ["..", ..] || Path.IsPathRooted(relative)
                ? settings.WalDir
                : Path.Combine(settings.DataDir, relative);
    }

    /// <summary>Parses --initial-cluster. An invalid value is tolerated, because a restart ignores it.</summary>
    private static ImmutableArray<InitialMember> ParseInitialMembers(FlagValues flags) =>
        InitialCluster.TryParse(InitialClusterText(flags), out var cluster, out _)
            ? [.. cluster.Names.Select(name => new InitialMember(name, [.. cluster.UrlsOf(name)]))]
            : [new InitialMember(flags.Get(EtcdFlags.Name), [.. flags.Get(EtcdFlags.InitialAdvertisePeerUrls).Texts])];
}
