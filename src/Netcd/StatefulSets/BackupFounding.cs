using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;
using Netcd.Server.Startup;

namespace Netcd.StatefulSets;

/// <summary>Keeps a new cluster from hiding the data of a backup: it is founded from the backup, or not at all.</summary>
internal static class BackupFounding
{
    private const string DeletedAdvice = "The bucket keeps deleted objects. Set --restore-include-deleted (backup.restoreIncludeDeleted)";

    /// <summary>After it, the pod logs the failure and begins anew.</summary>
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromMinutes(1);

    /// <summary>Creates the data directory from the backup. Does nothing if there is none, and none was asked for.</summary>
    /// <returns>Null, or why the cluster must not be founded yet.</returns>
    public static Placement.Wait? Prepare(MemberOptions options, PointInTime? pointInTime, bool includesDeleted, ILogger logger)
    {
        var archive = includesDeleted ? options.Archive?.WithDeleted() : options.Archive;
        return Examine(archive, store =>
        {
            var timelines = store.ListBases().GroupBy(static name => name.Chain.TimelineId).ToList();
            var backup = timelines.Count > 0 ? BackupLead.Newer : BackupLead.None;
            switch (StartTable.Choose(new() { HasData = false, IsPod = true, Restores = pointInTime is not null, Backup = backup }).Step)
            {
                case StartStep.Found:
                    return null;
                case StartStep.Restore:
                    HostLog.PodRestored(logger, Restore(store, timelines, pointInTime!, options)); // That step was asked for.
                    return null;
                case StartStep.Refuse when pointInTime is null:
                    return "no pod has data, but the backup has. Set --restore-at, or another --backup-url to start without it";
                case StartStep.Refuse when archive?.KeepsDeletedBases() == true:
                    return $"--restore-at finds no backup there. {DeletedAdvice}";
                default:
                    return "--restore-at finds no backup there. Correct the URL, or leave the flag out to start empty";
            }
        });
    }

    /// <summary>Keeps a copied volume from writing into the backup of its original, where a restore would take it for the newest.</summary>
    public static Placement.Wait? RequireEmpty(MemberOptions options) => Examine(options.Archive, static store => store.ListBases().Any()
        ? "this volume comes from another pod, and the backup there may be the original's. Set another --backup-url (backup.url)"
        : null);

    private static Placement.Wait? Examine(ArchiveOptions? archive, Func<ArchiveStore, string?> findObjection)
    {
        if (archive is null)
        {
            return null;
        }

        string? objection;
        try
        {
            using var store = ArchiveStore.Open(archive.ForReading(RetryTimeout, static (_, time) => Thread.Sleep(time)));
            objection = findObjection(store);
        }
        catch (Exception failure) when (DataCopy.IsDataError(failure))
        {
            objection = failure.Message.TrimEnd('.') + (archive.MayBeCuredByDeleted(failure) ? $". {DeletedAdvice}" : "");
        }

        // A rolling update does not reach this pod while the others are not ready.
        return objection is null ? null : new Placement.Wait($"--backup-url: {objection}. After changing a flag, delete this pod");
    }

    private static string Restore(
        ArchiveStore store, List<IGrouping<string, BaseName>> timelines, PointInTime pointInTime, MemberOptions options)
    {
        var timeline = pointInTime.ChooseTimeline(store, timelines);
        var target = new DataDirectoryOptions { Path = options.DataDirectory, WalPath = options.WalDirectory };
        var scratch = Path.Combine(options.DataDirectory, "member");
        DataCopy.Files.CreateDirectory(options.DataDirectory);
        using var replay = ArchiveReplay.Open(store, pointInTime.FindIn(timeline), pointInTime, scratch, onRead: static _ => { });
        var (point, initialMember) = (replay.Point, new RestoredMember(options.Name, options.AdvertisePeerUrls ?? []));
        var bump = RestoreBump.Of(store, timeline, point, RestoreBump.Margin);
        var v3 = replay.FreezeV3().Bump(bump, scratch, out var bumped);
        using (bumped)
        {
            var copy = new DataCopy(
                replay.V2Store, SavedSnapshot.LogFor(members: 1), [initialMember], Dialect.Etcd34,
                v3 ?? throw new IOException("its revision is too high to be raised"), v2Bump: bump)
            {
                Parent = replay.AsParent,
            };
            copy.WriteTo([(target, new WalMetadata(initialMember.Id, new ClusterId(DataCopy.NewId())))], onEntriesWritten: static _ => { });
        }

        return $"{point} of history {timeline[0].Chain.TimelineId}";
    }
}
