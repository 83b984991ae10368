using Netcd.Ctl.Tools.Recovery;
using Netcd.Disk;
using Netcd.Disk.Reading;
using Netcd.Disk.Repair;
using Netcd.Disk.Salvage;
using Netcd.Raft;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Cluster;
using Netcd.Server.Options;
using Netcd.Server.Startup;
using Netcd.Store.V2;
using Netcd.TestKit.Files;

namespace Netcd.Simulation.Disasters;

/// <summary>Makes the calls of <c>repair --salvage</c> and <c>restore</c> on simulated disks.</summary>
internal static class SimulatedRestore
{
    /// <summary>Returns a host's disk after <c>snapshot restore</c> with its usual flags. The snapshot has a disk's <c>db</c>.</summary>
    public static MemoryFileSystem WithOldToken(MemoryFileSystem saved, MemberOptions options)
    {
        var (identity, initial) = ClusterBootstrap.Plan(options);
        var members = initial.Select(static row => new RestoredMember(row.Name, row.PeerUrls) { Id = row.Id, IsPublished = false });
        using var snapshot = SavedSnapshot.Open("/data/member/snap/db", DisasterCluster.Copy(saved));
        var disk = new MemoryFileSystem();
        new DataCopy(SavedSnapshot.LogFor(initial.Length), [.. members], Dialect.Etcd34, new(snapshot.BucketsToRestore(), []), v2Bump: 0)
            .Write(disk, new DataDirectoryOptions { Path = options.DataDirectory, SegmentBytes = 65_536 }, identity, static _ => { });
        return disk;
    }

    /// <summary>Returns a disk with what <c>netcdctl backup</c> makes of another one.</summary>
    public static MemoryFileSystem BackUp(MemoryFileSystem disk) => V3Data.UseAsync(
        new DirectoryReader(DisasterCluster.Copy(disk), DisasterCluster.Directory), withoutV3: false, static (log, v3) =>
        {
            var backup = new MemoryFileSystem();
            new DataCopy(log, initialMembers: [], Dialect.Etcd34, v3, v2Bump: 0).Write(
                backup, new DataDirectoryOptions { Path = "/data", SegmentBytes = 65_536 }, new(new(1), new(1)), static _ => { });
            return backup;
        }).GetAwaiter().GetResult();

    /// <summary>Returns each host's new disk, which is empty if the plan leaves it out.</summary>
    public static MemoryFileSystem[] Run(RecoveryPlan plan, MemoryFileSystem[] disks, MemoryBucket? bucket, ulong seed)
    {
        var names = Enumerable.Range(0, disks.Length).Select(DisasterCluster.NameOf).ToList();
        return Run(plan, disks.ElementAtOrDefault(names.IndexOf(plan.Source.Name)), names, bucket, seed);
    }

    /// <summary>Does the same for hosts of these names, from the disk of the plan's source. That is null for the backup.</summary>
    public static MemoryFileSystem[] Run(RecoveryPlan plan, MemoryFileSystem? disk, List<string> names, MemoryBucket? bucket, ulong seed)
    {
        var random = new SimulationRandom(seed);
        var directory = DisasterCluster.Directory;
        var members = plan.NewMembers.Select(member => new RestoredMember(member.Name, member.PeerUrls)
        {
            Id = new MemberId(random.Next()),
            IsStandby = member.IsStandby,
        }).ToList();
        if (plan.Source.IsBackup)
        {
            using var store = DisasterCluster.Open(bucket!);
            var span = ArchiveSpan.Read(store, store.ListBases().Where(name => name.Chain.TimelineId == plan.Source.Timelines[0]))[^1];
            var at = new PointInTime { Time = plan.Source.EndsBeforeDamageAt is null ? null : plan.Source.End?.Time };
            using var replay = ArchiveReplay.Open(store, span, at, new(Path.GetTempPath(), IsForMember: true), static _ => { });
            return Write(replay.V2Store, SavedSnapshot.LogFor(members.Count), replay.FreezeV3(), replay.AsParent);
        }

        var source = DisasterCluster.Copy(disk!);
        if (plan.Source.LoneBackend is { } db)
        {
            using var snapshot = SavedSnapshot.Open(db, source);
            var empty = SavedSnapshot.LogFor(members.Count);
            return Write(LogReplay.RunV2(empty, nowNs: 0), empty, snapshot.DataToRestore(), parent: null);
        }

        if (plan.Source.IsDamaged)
        {
            if (new RepairFiles(source, directory).IsUnfinished)
            {
                SalvagePreview.Read(source, directory, ClusterOf).Files.EndRepair();
            }

            DirectorySalvage.Run(
                source, directory, commitsAll: true, ClusterOf, static log => LogFolding.Fold(log, DateTimeOffset.UnixEpoch),
                approve: static _ => { });
        }

        var markers = new BackupTimelineMarkers(source, directory);
        return V3Data.UseAsync(
            new DirectoryReader(source, directory), withoutV3: false,
            (log, v3) => Write(LogReplay.RunV2(log, nowNs: 0), log, v3, markers.ParentOfCopy(log))).GetAwaiter().GetResult();

        MemoryFileSystem[] Write(V2Store v2, RecoveredState log, V3Data v3, ParentTimeline? parent)
        {
            var copy = new DataCopy(v2, log, members, Dialect.Etcd34, v3, v2Bump: 0)
            {
                Parent = parent,
                RestoredFrom = [log.Metadata.Cluster],
                IgnoresForce = members.Count > 1,
            };
            var cluster = new ClusterId(random.Next());
            var restored = names.Select(static _ => new MemoryFileSystem()).ToArray();
            members.ForEach(member => copy.Write(
                restored[names.IndexOf(member.Name)], new DataDirectoryOptions { Path = directory.Path, SegmentBytes = 65_536 },
                new WalMetadata(member.Id, cluster), static _ => { }));
            return restored;
        }

        static ClusterId ClusterOf(MemberId member) => IdentityHash.OfCluster([member]);
    }
}
