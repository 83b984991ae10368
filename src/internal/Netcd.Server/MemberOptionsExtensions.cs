using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Metrics;
using Netcd.Server.Options;
using Netcd.Transport;

namespace Netcd.Server;

/// <summary>Maps member options to the options of the data directory, the transport and Raft.</summary>
internal static class MemberOptionsExtensions
{
    /// <param name="options">The member's options.</param>
    /// <param name="instruments">Records disk metrics; null to record none.</param>
    public static DataDirectoryOptions ForDirectory(this MemberOptions options, DiskInstruments? instruments) => new()
    {
        LogWritten = instruments is null ? null : instruments.LogWritten,
        LogSynced = instruments is null ? null : instruments.LogSynced,
        Timed = instruments is null ? null : instruments.Record,
        Path = options.DataDirectory,
        WalPath = options.WalDirectory,
        Dialect = options.Dialect,
        LeavesV3DataUntouched = options.AllowV3Keys && !options.ServesV3,
        SnapshotsMax = options.SnapshotsMax,
        WalsMax = options.WalsMax,
        SegmentBytes = options.SegmentBytes,
    };

    /// <param name="options">The member's options.</param>
    /// <param name="instruments">Records peer round-trip times; null to record none.</param>
    /// <param name="version">The version that the member reports.</param>
    /// <param name="identity">The member ID and cluster ID.</param>
    public static TransportOptions ForTransport(
        this MemberOptions options, PeerInstruments? instruments, ReportedVersion version, WalMetadata identity) => new()
        {
            Id = identity.Member,
            ClusterId = identity.Cluster,
            PeerUrls = options.AdvertisePeerUrls ?? options.InitialCluster.FirstOrDefault(
                initialMember => initialMember.Name == options.Name)?.PeerUrls ?? [],
            Version = version,
            ElectionTimeout = options.ElectionTimeout,
            ProbeSucceeded = instruments is null ? null : instruments.RecordRoundTrip,
            Snapshots = instruments is null ? null : instruments.Snapshots.Record,
        };

    public static RaftConfig ForRaft(this MemberOptions options, Dialect dialect, MemberId id) => new()
    {
        Id = id,
        ElectionTicks = options.ElectionTicks,
        Seed = options.Seed,
        Dialect = dialect,
        PreVote = options.PreVote,
        AvoidsLeadership = options.AvoidsLeadership,
    };
}
