using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Checking;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Disk.Segments;
using Netcd.Disk.Snapshots;
using Netcd.Raft;
using Netcd.Raft.Log;

namespace Netcd.Disk.Salvage;

/// <summary>Rewrites the damaged files of a stopped member with all that is intact in them, and keeps the old ones beside.</summary>
/// <remarks>
/// After a loss, the log no longer leads to what <c>db</c> has. So a snapshot replaces the entries that <c>db</c> includes, and nobody can
/// replay or replicate them.
/// </remarks>
public static class DirectorySalvage
{
    private const string NewSuffix = ".salvaged";

    /// <param name="fileSystem">The file system.</param>
    /// <param name="options">The directory.</param>
    /// <param name="commitsAll">Whether to commit the whole log. A lost leader may have acknowledged its last entries.</param>
    /// <param name="clusterOf">Returns the ID of the cluster that a member bootstraps alone, for a log that has lost it.</param>
    /// <param name="fold">Returns the snapshot at the end of a log.</param>
    /// <param name="approve">Gets the log as it will be, or null if none can be made, before any change. It throws to refuse.</param>
    /// <returns>The files that were rewritten or set aside, and what the directory now lacks.</returns>
    /// <exception cref="IOException">The directory is in use, or its member has not finished a repair.</exception>
    public static (IReadOnlyList<string> Repaired, IReadOnlyList<SalvageLoss> Losses) Run(
        IFileSystem fileSystem, DataDirectoryOptions options, bool commitsAll, Func<MemberId, ClusterId> clusterOf,
        Func<RecoveredState, SalvageSnapshot> fold, Action<RecoveredState?> approve)
    {
        var layout = new DirectoryLayout(fileSystem, options);
        var reader = new DirectoryReader(fileSystem, options);
        using var directoryLock = Lock(fileSystem, layout);
        reader.RequireNoRepair();
        FinishReplacing(fileSystem, reader.Backend);

        RecoveredState? log;
        WalSalvage? wal;
        List<SalvageLoss> losses;
        IReadOnlyList<string> later;
        var repaired = new List<string>();
        SalvageSnapshot? folded = null;
        using (var file = fileSystem.FileExists(reader.Backend) ? fileSystem.Open(reader.Backend, FileOpenMode.Observe) : null)
        {
            var plan = Plan(fileSystem, options, file, clusterOf);
            (log, wal, var backend, var index, losses) = plan;
            later = plan.LaterSnapshots;
            if (commitsAll && log is not null && log.State.Commit < log.LastIndex)
            {
                log = log with { State = log.State with { Commit = log.LastIndex } };
                wal ??= new WalSalvage(fileSystem, layout);
            }

            if (backend is not null || wal is not null || later.Count > 0)
            {
                approve(log);
            }

            Invariant.Holds(log is not null);
            if (losses.Count > 0)
            {
                wal ??= new WalSalvage(fileSystem, layout);
                Entry[] included = [.. log!.Entries.TakeWhile(entry => entry.Index <= index)]; // Checked above.
                folded = included is [] ? null : fold(log with { Entries = included, State = log.State with { Commit = index } });
            }

            if ((backend is not null || wal is not null) && log is { Membership: not null })
            {
                // Only the files of an etcd do without the snapshot's file.
                wal ??= new WalSalvage(fileSystem, layout);
                folded ??= fold(log with { Entries = [] });
            }

            if (backend is not null)
            {
                BackendCheckpoint.Write(fileSystem, reader.Backend + NewSuffix, backend.Buckets, backend.Index);
                fileSystem.CopyAccess(file?.Path ?? reader.SegmentFiles[^1], reader.Backend + NewSuffix);
                repaired.Add(reader.Backend);
            }
        }

        var timelines = new BackupTimelineMarkers(fileSystem, layout.Member);
        if (losses.Count > 0 && timelines.ListOwn().Count > 0)
        {
            // The same entries no longer give the state that the backup has.
            timelines.SetParent(new ParentTimeline(timelines.ListOwn()[0], EntryId.Zero));
            timelines.StartAfter(log!.LastIndex); // Checked above.
        }

        if (wal is not null || later.Count > 0)
        {
            new SavedRuns(fileSystem, layout.Member).Delete();
        }

        var replacesBackend = repaired.Count > 0;
        SetSnapshotsAside(later);
        wal?.Write(log!, folded); // Before db: after a crash, a new db beside the old log would look intact.
        if (replacesBackend && fileSystem.FileExists(reader.Backend))
        {
            fileSystem.Rename(reader.Backend, reader.Backend + SegmentSet.BrokenSuffix);
        }

        FinishReplacing(fileSystem, reader.Backend);
        if (wal is not null)
        {
            wal.SetOldAside();
            repaired.Add(layout.Wal);
        }

        SetSnapshotsAside(reader.SnapshotFiles.Where(path => Damage.UnlessFound(() => reader.ReadSnapshot(path)) is null));
        return (repaired, losses);

        void SetSnapshotsAside(IEnumerable<string> paths)
        {
            foreach (var path in paths)
            {
                fileSystem.Rename(path, path + SegmentSet.BrokenSuffix);
                fileSystem.SyncDirectory(layout.Snapshots);
                repaired.Add(path);
            }
        }
    }

    /// <summary>Returns the last entry that an intact <c>db</c> with v3 data includes; otherwise null.</summary>
    internal static ulong? FindIndexIfIntact(IFileSystem fileSystem, IFile file) =>
        TrySummarize(fileSystem, file) is { HasV3Data: true } summary ? summary.Index : null;

    internal static SalvagePlan Plan(
        IFileSystem fileSystem, DataDirectoryOptions options, IFile? file, Func<MemberId, ClusterId> clusterOf)
    {
        var layout = new DirectoryLayout(fileSystem, options);
        var reader = new DirectoryReader(fileSystem, options);
        var log = Damage.UnlessFound(() => reader.Read().Content);
        var wal = log is null ? new WalSalvage(fileSystem, layout) : null;
        var (backend, index) = ReadBackend(fileSystem, layout, reader, file, log, wal?.Start ?? log?.Snapshot?.Id ?? EntryId.Zero);
        if (index <= log?.LastIndex)
        {
            var plan = (backend is { Losses.Count: > 0 } ? PlanReplay(fileSystem, layout, reader, file, log) : null)
                ?? new(log, wal, backend, index, [.. backend?.Losses ?? []]);
            if (plan.Index == 0 && new MemberMarkers(fileSystem, layout.Member).TakenOver.IsSet)
            {
                plan.Losses.Add(new SalvageLoss(
                    reader.Backend, "it came from an etcd. Keys that were in no log, as after \"etcdctl migrate\", are lost"));
            }

            return plan;
        }

        wal ??= new WalSalvage(fileSystem, layout);
        var completed = wal.Complete(index, file is null ? null : BackendSalvage.FindSoleMember(file), clusterOf);
        return new(completed?.Log, wal, backend, index, [.. completed?.Losses ?? [], .. backend?.Losses ?? []]);
    }

    /// <summary>Returns null unless the WAL reaches back to an old <c>db</c>, or has every write of one that is lost.</summary>
    private static SalvagePlan? PlanReplay(
        IFileSystem fileSystem, DirectoryLayout layout, DirectoryReader reader, IFile? file, RecoveredState log)
    {
        var summary = file is null or { Length: 0 } ? BackendSummary.Missing : TrySummarize(fileSystem, file);
        var index = summary is { HasV3Data: true } ? summary.Index ?? 0 : 0;
        if (Damage.UnlessFound(() => reader.ReadFromBefore(index)) is not { Content: var longer } stored
            || longer.LastIndex != log.LastIndex || longer.RestoredIndex > index)
        {
            return null;
        }

        // An etcd's db may have keys that are in no log, as after "etcdctl migrate". So what is left of that file is worth more.
        if (summary is null && (stored.IsFromEtcd || new MemberMarkers(fileSystem, layout.Member).TakenOver.IsSet))
        {
            return null;
        }

        // A leader's snapshot may have replaced entries that were never committed.
        var later = reader.SnapshotFiles.Where(path => IdOf(path)?.Index > index).ToList();
        return later.TrueForAll(path => longer.Entries.Any(entry => entry.Id == IdOf(path)))
            ? new(longer, Wal: null, index == 0 ? BackendSalvage.Empty : null, index, Losses: []) { LaterSnapshots = later }
            : null;

        static EntryId? IdOf(string path) => SnapshotName.Parse(Path.GetFileName(path));
    }

    /// <summary>Returns the content of a new <c>db</c>, or null if the old one will do; and the last entry that it includes.</summary>
    private static (BackendSalvage? Salvage, ulong Index) ReadBackend(
        IFileSystem fileSystem, DirectoryLayout layout, DirectoryReader reader, IFile? file, RecoveredState? log, EntryId start)
    {
        var summary = file is null ? BackendSummary.Missing : TrySummarize(fileSystem, file);
        var isRestored = log is { RestoredIndex: > 0 };
        var logStart = Math.Max(start.Index, log?.RestoredIndex ?? 0);
        var hadData = isRestored || summary is not { HasV3Data: false } || new MemberMarkers(fileSystem, layout.Member).HadV3Data.IsSet;
        if (summary is not null && !(hadData && (summary.Index ?? 0) < logStart))
        {
            return (null, hadData ? summary.Index ?? 0 : 0);
        }

        var hadSnapshot = isRestored || fileSystem.List(layout.Snapshots)
            .Any(static name => name.Contains(SnapshotName.Suffix, StringComparison.Ordinal));
        var salvage = file is null ? BackendSalvage.Missing(reader.Backend, logStart)
            : !hadSnapshot && FindIndex(file) <= log?.LastIndex ? BackendSalvage.Empty
            : BackendSalvage.Read(file, logStart, isLogWhole: log is not null, new LoggedPuts(fileSystem, reader.SegmentFiles));
        return (salvage, salvage.Index);
    }

    /// <summary>netcd locks the directory, and both servers lock their newest segment.</summary>
    private static IDisposable Lock(IFileSystem fileSystem, DirectoryLayout layout)
    {
        using var segments = new SegmentSet(fileSystem, layout.Wal, layout.FlagOf(layout.Wal));
        segments.OpenAll(NullLogger.Instance);
        return fileSystem.TryLockDirectory(layout.Member)
            ?? throw DataDirectoryException.LockedElsewhere(layout.Member, layout.FlagOf(layout.Member));
    }

    /// <summary>Gives the new file its name. After a crash between the two renames, the next salvage does that.</summary>
    private static void FinishReplacing(IFileSystem fileSystem, string backend)
    {
        if (!fileSystem.FileExists(backend) && fileSystem.FileExists(backend + NewSuffix))
        {
            fileSystem.Rename(backend + NewSuffix, backend);
            fileSystem.SyncDirectory(Path.GetDirectoryName(backend)!); // A file path always has a directory.
        }
    }

    /// <summary>Returns null if any part of the file is damaged.</summary>
    private static BackendSummary? TrySummarize(IFileSystem fileSystem, IFile file) => Damage.UnlessFound(() =>
    {
        var commit = new BoltReader(file);
        BackendChecksums.Verify(commit);
        var summary = BackendCheck.Run(fileSystem, file.Path) is [] ? BackendSummary.Read(commit) : null;
        return summary is { HasKeys: true, Index: null } or { HasLostKeyBucket: true, Index: > 0 } ? null : summary;
    });

    /// <summary>Returns the consistent index; 0 if it cannot be read.</summary>
    private static ulong FindIndex(IFile file) => Damage.UnlessFound(() => BackendSummary.Read(new BoltReader(file)))?.Index ?? 0;
}
