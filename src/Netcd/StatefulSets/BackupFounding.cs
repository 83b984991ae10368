using Microsoft.Extensions.Logging;
using Netcd.Disk;
using Netcd.Raft;
using Netcd.Server.Backup;
using Netcd.Server.Backup.Archive;
using Netcd.Server.Options;

namespace Netcd.StatefulSets;

/// <summary>Keeps a new cluster from hiding the data of a backup: it is founded from the backup, or not at all.</summary>
internal static class BackupFounding
{
    /// <summary>Creates the data directory from the backup. Does nothing if there is none, and none was asked for.</summary>
    /// <exception cref="IOException">The cluster must not be founded yet.</exception>
    public static void Prepare(MemberOptions options, ArchiveMoment? moment, ILogger logger)
    {
        if (options.Archive is not { } archive)
        {
            return;
        }

        try
        {
            using var store = ArchiveStore.Open(archive);
            var histories = store.ListBases().GroupBy(static name => name.Chain.HistoryId).ToList();
            switch (histories.Count, moment)
            {
                case (0, null):
                    return;
                case (0, _):
                    throw new IOException("--restore-at finds no backup there. Correct the URL, or leave the flag out to start empty");
                case (_, null):
                    throw new IOException("no pod has data, but the backup has. Set --restore-at, or another --backup-url to start empty");
                default:
                    HostLog.PodRestored(logger, Restore(store, histories, moment, options));
                    return;
            }
        }
        catch (Exception failure) when (DataCopy.IsDataError(failure))
        {
            // A rolling update does not reach pod 0 while the others are not ready.
            throw new IOException($"--backup-url: {failure.Message.TrimEnd('.')}. After changing a flag, delete this pod", failure);
        }
    }

    private static string Restore(
        ArchiveStore store, List<IGrouping<string, BaseName>> histories, ArchiveMoment moment, MemberOptions options)
    {
        var history = moment.ChooseHistory(store, histories);
        var target = new DataDirectoryOptions { Path = options.DataDirectory, WalPath = options.WalDirectory };
        var scratch = Path.Combine(options.DataDirectory, "member");
        DataCopy.Files.CreateDirectory(options.DataDirectory);
        using var replay = ArchiveReplay.Open(store, moment.FindIn(history), moment, scratch, onRead: static _ => { });
        var (point, founder) = (replay.Point, new RestoredMember(options.Name, options.AdvertisePeerUrls ?? []));
        var bump = RestoreBump.Of(store, history, point, RestoreBump.Margin);
        var v3 = replay.FreezeV3().Bump(bump, scratch, out var bumped);
        using (bumped)
        {
            new DataCopy(
                replay.V2Store, SavedSnapshot.LogFor(members: 1), [founder], Dialect.Etcd34,
                v3 ?? throw new IOException("its revision is too high to be raised"), v2Bump: bump)
                .WriteTo([(target, new WalMetadata(founder.Id, new ClusterId(DataCopy.NewId())))], onEntriesWritten: static _ => { });
        }

        return $"{point} of history {history[0].Chain.HistoryId}";
    }
}
