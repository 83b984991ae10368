using System.Globalization;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Membership;
using Netcd.Server.Proposals;

namespace Netcd.Ctl.Recovery;

/// <summary>Copies a member's data directory, so that the copy starts as a separate cluster. The member may be running.</summary>
internal static class DirectoryBackup
{
    /// <exception cref="CommandException">The source is unreadable, or the target is not empty or cannot be written.</exception>
    public static async Task<BackupSummary> RunAsync(BackupOptions options, Terminal console)
    {
        try
        {
            return await CopyAsync(options, console).ConfigureAwait(false);
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw new CommandException(ExitCode.BadArguments, LogLine(problem.Message));
        }
    }

    private static async Task<BackupSummary> CopyAsync(BackupOptions options, Terminal console)
    {
        var from = PathsOf(options.DataDir, "--data-dir", options.WalDir, "--wal-dir");
        var (dialect, withV3) = (options.Dialect, options.WithV3);
        if (withV3 && dialect == Dialect.Etcd23)
        {
            throw new CommandException(
                ExitCode.BadArguments, "Error:  etcd 2.3 has no v3 keys: leave out --with-v3, or --dialect 2.3. Nothing was copied.");
        }

        var to = PathsOf(options.BackupDir, "--backup-dir", options.BackupWalDir, "--backup-wal-dir") with { Dialect = dialect };
        var (source, target) = (SourceDirectory.ReaderOf(console, from), new DirectoryReader(SourceDirectory.Files, to));
        SourceDirectory.RequireReadable(source);
        foreach (var directory in new[] { source.Snapshots, source.Wal }.Where(directory => !Directory.Exists(directory)))
        {
            throw new IOException($"open {DisplayPath(directory)}: no such file or directory");
        }

        RequireEmpty(target.Snapshots, "snapshot");
        RequireEmpty(target.Wal, "wal");

        var (stored, found) = source.ReadWithV3Data();
        using var revisions = found;
        var content = stored.Content;
        var v3Start = revisions is null || dialect == Dialect.Etcd23 ? null : V3Entries.FindStart(content, revisions);
        using var backend = withV3 && v3Start is null
            ? await LockBackendAsync(options, console, source.Backend).ConfigureAwait(false)
            : null;
        var omitsV3 = false;
        if (backend is not null)
        {
            (v3Start, content) = (backend.Index ?? 0, source.Read().Content); // Again: the log must not end before the backend.
        }
        else if (v3Start is null && (revisions is null ? File.Exists(source.Backend) : revisions.Buckets.Count > 0))
        {
            omitsV3 = true;
            LogSkipped($"ignoring v3 keys in {DisplayPath(source.Backend)}");
        }

        var copy = new DataCopy(content, initialMembers: [], dialect, v3Start)
        {
            V3Buckets = v3Start is null ? [] : revisions?.Buckets ?? [],
        };
        foreach (var omission in content.Entries.Select(entry => DescribeOmission(entry, withV3: v3Start is not null)).OfType<string>())
        {
            LogSkipped(omission);
        }

        copy.WriteTo(to, new WalMetadata(new MemberId(DataCopy.NewId()), new ClusterId(DataCopy.NewId())), console);
        if (backend is { Index: not null }) // Without an index, all its data is in the copied entries.
        {
            backend.CopyTo(target.Backend, copy.SnapshotIndex);
        }

        omitsV3 |= v3Start is null && V3Entries.CreateData(content, after: 0);
        return new BackupSummary(to.Path, copy.V2Keys, ReadV3Contents(target.Backend), copy.V3Requests, omitsV3);

        void LogSkipped(string reason) => console.Errors.WriteLine(LogLine(reason));
    }

    /// <summary>etcdctl's line for an entry whose effect is not in the backup; null for all others.</summary>
    private static string? DescribeOmission(Entry entry, bool withV3) =>
        entry.Type == EntryType.ConfChange ? "ignoring EntryConfChange raft entry"
        : V3Entries.IsV3(entry) ? withV3 ? null : "ignoring v3 raft entry"
        : V2CommandCodec.Decode(entry.Data) is { Method: V2Method.Put } put && ClusterKeys.TryParseAttributes(put.Path, out _)
            ? $"ignoring member attribute update on {put.Path}"
        : null;

    private static DataDirectoryOptions PathsOf(string directory, string directoryFlag, string wal, string walFlag) => new()
    {
        Path = directory.Length > 0 ? directory : ".",
        PathFlag = directoryFlag,
        WalPath = wal.Length > 0 ? wal : null,
        WalPathFlag = walFlag,
    };

    private static void RequireEmpty(string directory, string content)
    {
        if (Directory.Exists(directory) && SourceDirectory.Files.List(directory) is { Count: > 0 } names)
        {
            throw new IOException(
                $"failed creating backup {content} dir {DisplayPath(directory)}: expected \"{DisplayPath(directory)}\" to be empty, "
                + $"got [{string.Join(' ', names.Select(name => $"\"{name}\""))}]");
        }
    }

    private static Task<LockedBackend> LockBackendAsync(BackupOptions options, Terminal console, string path) => !File.Exists(path)
        ? throw new IOException($"open {DisplayPath(path)}: no such file or directory")
        : FileLockWaiter.AcquireAsync(() => LockedBackend.TryLock(SourceDirectory.Files, path), () =>
        {
            if (!options.WaitsForLock)
            {
                throw new IOException(
                    $"timed out waiting to acquire lock on {DisplayPath(path)}. Stop that etcd, or use \"etcdctl snapshot save\".");
            }

            console.Errors.WriteLine(LogLine($"waiting to acquire lock on {DisplayPath(path)}"));
            console.Errors.Flush();
        });

    /// <summary>Counts the v3 data in a <c>db</c>. Returns null if there is no such file, or it has none.</summary>
    private static V3Contents? ReadV3Contents(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        using var file = SourceDirectory.Files.Open(path, FileOpenMode.Observe);
        var contents = V3Contents.Read(new BoltFile(file).Buckets);
        return contents is { Revision: <= 1, Leases: 0, Alarms: [], Auth.IsUsed: false } ? null : contents;
    }

    private static string DisplayPath(string path) => path.StartsWith("./", StringComparison.Ordinal) ? path[2..] : path;

    /// <summary>Formats a log line as etcdctl does for this command.</summary>
    private static string LogLine(string text) =>
        string.Create(CultureInfo.InvariantCulture, $"{DateTime.Now:yyyy-MM-dd HH:mm:ss.ffffff} I | {text}");
}
