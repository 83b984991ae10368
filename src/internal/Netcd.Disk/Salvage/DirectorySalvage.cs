using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Checking;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Disk.Segments;

namespace Netcd.Disk.Salvage;

/// <summary>Rewrites the damaged files of a stopped member with all that is sound in them, and keeps the old ones beside.</summary>
public static class DirectorySalvage
{
    private const string NewSuffix = ".salvaged";

    /// <param name="fileSystem">The file system.</param>
    /// <param name="options">The directory.</param>
    /// <param name="approve">Gets the log as it will be, before anything is changed. It throws to refuse.</param>
    /// <returns>The files that were rewritten, and what they lack.</returns>
    /// <exception cref="IOException">The directory is in use, or too little of it is sound.</exception>
    public static (IReadOnlyList<string> Rewritten, IReadOnlyList<SalvageLoss> Losses) Run(
        IFileSystem fileSystem, DataDirectoryOptions options, Action<RecoveredState> approve)
    {
        var layout = new DirectoryLayout(fileSystem, options);
        var reader = new DirectoryReader(fileSystem, options);
        using var directoryLock = Lock(fileSystem, layout);
        FinishReplacing(fileSystem, reader.Backend);

        var log = TryReadLog(reader);
        var wal = log is null ? new WalSalvage(fileSystem, layout) : null;
        var start = wal?.Start.Index ?? log?.Snapshot?.Id.Index ?? 0;
        var rewritten = new List<string>();
        var losses = new List<SalvageLoss>();
        using (var file = fileSystem.FileExists(reader.Backend) ? fileSystem.Open(reader.Backend, FileOpenMode.Observe) : null)
        {
            var summary = file is null ? BackendSummary.Missing : TrySummarize(fileSystem, file);
            var hadData = summary is not { HasV3Data: false } || new MemberMarkers(fileSystem, layout.Member).HadV3Data.IsSet;
            var backend = summary is not null && !(hadData && (summary.Index ?? 0) < start) ? null
                : file is null ? throw DataDirectoryException.BackendLost(reader.Backend)
                : log is { Snapshot: null } && FindIndex(file) <= log.LastIndex ? BackendSalvage.Empty
                : BackendSalvage.Read(file, start, isLogWhole: log is not null);
            var index = backend?.Index ?? (hadData ? summary?.Index : null) ?? 0;
            if (log is null || index > log.LastIndex)
            {
                wal ??= new WalSalvage(fileSystem, layout);
                (log, losses) = wal.Complete(index);
            }

            if (backend is not null || wal is not null)
            {
                approve(log);
            }

            if (backend is not null)
            {
                BackendCheckpoint.Write(fileSystem, reader.Backend + NewSuffix, backend.Buckets, backend.Index);
                losses.AddRange(backend.Losses);
                rewritten.Add(reader.Backend);
            }
        }

        if (rewritten.Count > 0)
        {
            fileSystem.Rename(reader.Backend, reader.Backend + SegmentSet.BrokenSuffix);
            FinishReplacing(fileSystem, reader.Backend);
        }

        if (wal is not null)
        {
            wal.Replace(log);
            rewritten.Add(layout.Wal);
        }

        return (rewritten, losses);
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

    private static RecoveredState? TryReadLog(DirectoryReader reader) => UnlessDamaged(() => reader.Read().Content);

    /// <summary>Returns null if any part of the file is damaged.</summary>
    private static BackendSummary? TrySummarize(IFileSystem fileSystem, IFile file) => UnlessDamaged(() =>
    {
        var commit = new BoltReader(file);
        BackendChecksums.Verify(commit);
        return BackendCheck.Run(fileSystem, file.Path) is [] ? BackendSummary.Read(commit) : null;
    });

    /// <summary>Returns the consistent index; 0 if it cannot be read.</summary>
    private static ulong FindIndex(IFile file) => UnlessDamaged(() => BackendSummary.Read(new BoltReader(file)))?.Index ?? 0;

    private static T? UnlessDamaged<T>(Func<T?> read)
        where T : class
    {
        try
        {
            return read();
        }
        catch (IOException failure) when (Damage.Of(failure) is not null)
        {
            return null;
        }
    }
}
