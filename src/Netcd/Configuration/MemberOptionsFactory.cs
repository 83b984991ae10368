using System.Collections.Immutable;
using Netcd.Platform;
using Netcd.Raft;
using Netcd.Server;
using Netcd.Server.Compaction;
using Netcd.Server.Membership;

namespace Netcd.Configuration;

/// <summary>Maps the server's settings to the member's options.</summary>
internal static class MemberOptionsFactory
{
    /// <summary>Whether the data directory holds a WAL. If so, the member restarts and the --initial-* flags are ignored.</summary>
    public static bool MemberExists(NetcdSettings settings)
    {
        var walDir = settings.WalDir ?? Path.Combine(settings.DataDir, "member", "wal");
        try
        {
            return Directory.Exists(walDir) && Directory.EnumerateFiles(walDir, "*.wal").Any();
        }
        catch (UnauthorizedAccessException)
        {
            return true; // Opening it will report the error.
        }
    }

    public static MemberOptions Create(NetcdSettings settings) => new()
    {
        Name = settings.Name,
        Build = VersionText.Build,
        DataDirectory = settings.DataDir,
        WalDirectory = ResolveWalDirectory(settings),
        AdvertiseClientUrls = [.. settings.AdvertiseClientUrls],
        InitialCluster = ParseInitialMembers(settings),
        InitialClusterToken = settings.InitialClusterToken,
        AdvertisePeerUrls = [.. settings.InitialAdvertisePeerUrls],
        ListenPeerUrls = [.. settings.ListenPeerUrls.Select(url => url.ToString())],
        JoinsExisting = !settings.InitialClusterIsNew,
        ForceNewCluster = settings.ForceNewCluster,
        ForceDespiteQuorum = settings.ForceDespiteQuorum,
        StrictReconfigCheck = settings.StrictReconfigCheck,
        LearnersMax = settings.MaxLearners,
        AddsStandbyLearners = settings.StandbyLearners,
        PreVote = settings.PreVote,
        AdvancesElectionTicks = settings.InitialElectionTickAdvance,
        SnapshotCount = settings.SnapshotCount,
        SnapshotCatchUpEntries = settings.SnapshotCatchUpEntries,
        HeartbeatInterval = TimeSpan.FromMilliseconds(settings.HeartbeatIntervalMs),
        ElectionTimeout = TimeSpan.FromMilliseconds(settings.ElectionTimeoutMs),
        SnapshotsMax = settings.MaxSnapshots,
        WalsMax = settings.MaxWals,
        Dialect = settings.Dialect switch
        {
            null => null,
            "2.3" => Dialect.Etcd23,
            _ => Dialect.Etcd34,
        },
        AnnouncesEtcd35 = settings.Dialect == "3.5",
        AllowV3Keys = settings.AllowV3Keys,
        ServesV3 = settings.V3 is not null,
        TrimsHeap = true,
        QuotaBytes = settings.V3?.QuotaBytes ?? 0,
        CompactionRule = settings.V3?.CompactionRule ?? CompactionRule.KeepAll,
        CorruptionChecks = settings.CorruptionChecks,
        CheckpointsLeases = settings.CheckpointsLeases,
        PersistsLeaseCheckpoints = settings.PersistsLeaseCheckpoints,
        WatchHistory = settings.WatchHistory,
        Seed = (ulong)Random.Shared.NextInt64(),
    };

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
    private static ImmutableArray<InitialMember> ParseInitialMembers(NetcdSettings settings) =>
        InitialCluster.TryParse(settings.InitialCluster, out var cluster, out _)
            ? [.. cluster.Names.Select(name => new InitialMember(name, [.. cluster.UrlsOf(name)]))]
            : [new InitialMember(settings.Name, [.. settings.InitialAdvertisePeerUrls])];
}
