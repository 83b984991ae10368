using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Instruments;
using Netcd.Transport;

namespace Netcd.Server.Startup;

/// <summary>What a member's options say to its parts of other projects.</summary>
internal static class OptionsOfParts
{
    /// <param name="options">The member's.</param>
    /// <param name="instruments">Measures the disk; null if nobody wants to know.</param>
    public static DataDirectoryOptions ForDirectory(this MemberOptions options, DiskInstruments? instruments) => new()
    {
        LogSynced = instruments is null ? null : instruments.LogSynced,
        BatchSaved = instruments is null ? null : instruments.BatchSaved,
        Path = options.DataDirectory,
        WalPath = options.WalDirectory,
        Dialect = options.Dialect,
        LeavesV3DataUntouched = options.AllowV3Keys && !options.ServesV3,
        SnapshotsMax = options.SnapshotsMax,
        WalsMax = options.WalsMax,
        SegmentBytes = options.SegmentBytes,
    };

    /// <param name="options">The member's.</param>
    /// <param name="instruments">Measures how long others take to answer; null if nobody wants to know.</param>
    /// <param name="version">What the member announces.</param>
    /// <param name="identity">The member and its cluster.</param>
    public static TransportOptions ForTransport(
        this MemberOptions options, PeerInstruments? instruments, AnnouncedVersion version, WalMetadata identity) => new()
        {
            Id = identity.Member,
            ClusterId = identity.Cluster,
            PeerUrls = options.AdvertisePeerUrls ?? options.InitialCluster.FirstOrDefault(
                founder => founder.Name == options.Name)?.PeerUrls ?? [],
            Version = version,
            ElectionTimeout = options.ElectionTimeout,
            ProbeAnswered = instruments is null ? null : instruments.ProbeAnswered,
        };

    public static RaftConfig ForConsensus(this MemberOptions options, Dialect dialect, MemberId id) => new()
    {
        Id = id,
        ElectionTicks = options.ElectionTicks,
        Seed = options.Seed,
        Dialect = dialect,
        PreVote = options.PreVote,
    };
}
