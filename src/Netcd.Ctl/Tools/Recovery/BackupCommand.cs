using System.Globalization;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Files;
using Netcd.Disk.Reading;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Backup;
using Netcd.Server.Cluster;
using Netcd.Server.Entries;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>The <c>backup</c> command. It says what it saved, unless it is invoked as etcdctl, which prints nothing.</summary>
internal static class BackupCommand
{
    public static async Task<int> RunAsync(Invocation call)
    {
        var options = new BackupOptions(call.Flags.Text("data-dir"), call.Flags.Text("backup-dir"))
        {
            WalDir = call.Flags.Text("wal-dir"),
            BackupWalDir = call.Flags.Text("backup-wal-dir"),
            WithV3 = call.Flags.Switch("with-v3"),
            WithoutV3 = call.Flags.Switch("without-v3"),
            IsEtcdctl = call.IsEtcdctl,
            Dialect = SourceDirectory.DialectOf(call),
        };
        var saved = await RunAsync(options, call.Console);
        if (!call.IsEtcdctl)
        {
            ResultPrinter.Print(call, saved.ToString(), saved.Write);
        }

        return ExitCode.Success;
    }

    /// <exception cref="CommandException">The source is unreadable, or the target is not empty or cannot be written.</exception>
    public static async Task<BackupSummary> RunAsync(BackupOptions options, Terminal console)
    {
        try
        {
            return await CopyAsync(options, console);
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw new CommandException(
                ExitCode.BadArguments, options.IsEtcdctl ? LogLine(problem.Message) : $"Error:  {problem.Message}");
        }
    }

    private static async Task<BackupSummary> CopyAsync(BackupOptions options, Terminal console)
    {
        var from = PathsOf(options.DataDir, "--data-dir", options.WalDir, "--wal-dir");
        var dialect = options.Dialect;
        if (options.WithV3 && (options.WithoutV3 || dialect == Dialect.Etcd23))
        {
            var conflict = options.WithoutV3
                ? "give --with-v3 or --without-v3, not both"
                : "etcd 2.3 has no v3 keys: leave out --with-v3, or --dialect 2.3";
            throw CommandException.Error(ExitCode.BadArguments, $"{conflict}. Nothing was copied.");
        }

        var to = PathsOf(options.BackupDir, "--backup-dir", options.BackupWalDir, "--backup-wal-dir") with { Dialect = dialect };
        var (source, target) = (SourceDirectory.ReaderOf(console, from), new DirectoryReader(SourceDirectory.Files, to));
        SourceDirectory.RequireReadable(source);
        foreach (var directory in new[] { source.Snapshots, source.Wal }.Where(directory => !Directory.Exists(directory)))
        {
            throw new IOException($"open {DisplayPath(directory)}: no such file or directory");
        }

        RequireEmpty(options, target.Snapshots, "snapshot");
        RequireEmpty(options, target.Wal, "wal");
        using var stopped = options.WithV3 && source.Read().IsFromEtcd
            ? await LockBackendAsync(options, console, source.Backend)
            : null;
        var saved = await DirectoryBackup.CreateAsync(source, to, options.WithoutV3, onProgress: static (_, _) => { });
        if (saved.DropsV3)
        {
            console.Errors.WriteLine(LogLine($"ignoring v3 keys in {DisplayPath(source.Backend)}"));
        }

        var omissions = saved.Log.Select(entry => DescribeOmission(entry, withV3: options.WithV3 || saved.HasV3));
        foreach (var omission in options.IsEtcdctl ? omissions.OfType<string>() : [])
        {
            console.Errors.WriteLine(LogLine(omission));
        }

        var omitsV3 = options.WithoutV3 || saved.DropsV3;
        return new BackupSummary(to.Path, saved.V2Keys, ReadV3Contents(target.Backend, console), saved.V3Requests, omitsV3);
    }

    /// <summary>etcdctl's line for an entry whose effect is not in the backup; null for all others.</summary>
    private static string? DescribeOmission(Entry entry, bool withV3) =>
        entry.Type == EntryType.ConfChange ? "ignoring EntryConfChange raft entry"
        : V3Data.IsV3(entry) ? withV3 ? null : "ignoring v3 raft entry"
        : ClusterCommandCodec.Decode(entry.Data) is ClusterCommand.SetAttributes attributes
            ? $"ignoring member attribute update on {ClusterKeys.Attributes(attributes.Member)}"
        : null;

    private static DataDirectoryOptions PathsOf(string directory, string directoryFlag, string wal, string walFlag) => new()
    {
        Path = directory.Length > 0 ? directory : ".",
        PathFlag = directoryFlag,
        WalPath = wal.Length > 0 ? wal : null,
        WalPathFlag = walFlag,
    };

    private static void RequireEmpty(BackupOptions options, string directory, string content)
    {
        if (Directory.Exists(directory) && SourceDirectory.Files.List(directory) is { Count: > 0 } names)
        {
            var path = DisplayPath(directory);
            throw new IOException(options.IsEtcdctl
                ? $"failed creating backup {content} dir {path}: expected \"{path}\" to be empty, "
                    + $"got [{string.Join(' ', names.Select(name => $"\"{name}\""))}]"
                : $"{path} is already used, by an earlier backup or a member. Nothing was copied. "
                    + "Give each backup a new directory, such as one with the date in its name.");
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

            console.Note(LogLine($"waiting to acquire lock on {DisplayPath(path)}"));
        });

    /// <summary>Counts the v3 data in a <c>db</c>. Returns null if there is no such file, or it has none.</summary>
    private static V3Contents? ReadV3Contents(string path, Terminal console)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        using var step = console.Progress.Begin("checking the copy");
        using var file = SourceDirectory.FilesFor(console).Open(path, FileOpenMode.Observe);
        var contents = V3Contents.Read(new BoltFile(file).Buckets);
        return contents is { Revision: <= 1, Leases: 0, Alarms: [], Auth.IsUsed: false } ? null : contents;
    }

    private static string DisplayPath(string path) => path.StartsWith("./", StringComparison.Ordinal) ? path[2..] : path;

    /// <summary>Formats a log line as etcdctl does for this command.</summary>
    private static string LogLine(string text) =>
        string.Create(CultureInfo.InvariantCulture, $"{DateTime.Now:yyyy-MM-dd HH:mm:ss.ffffff} I | {text}");
}
