using System.Globalization;
using Netcd.Ctl.CommandLine;
using Netcd.Disk;
using Netcd.Disk.Backend;
using Netcd.Disk.Reading;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Server.Membership;
using Netcd.Server.Proposals;

namespace Netcd.Ctl.Recovery;

/// <summary>
/// The <c>backup</c> command: copies a member's data directory, so that the copy starts as a separate cluster. The member may be
/// running.
/// </summary>
internal static class BackupCommand
{
    private static readonly TimeSpan LockWarningDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LockPollInterval = TimeSpan.FromMilliseconds(50);

    public static async Task<int> RunAsync(Invocation call)
    {
        try
        {
            await CopyAsync(call).ConfigureAwait(false);
            return ExitCode.Success;
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw new CommandException(ExitCode.BadArguments, LogLine(problem.Message));
        }
    }

    private static async Task CopyAsync(Invocation call)
    {
        var from = Options(call, "data-dir", "wal-dir");
        var dialect = SourceDirectory.DialectOf(call);
        var withV3 = call.Flags.Switch("with-v3");
        if (withV3 && dialect == Dialect.Etcd23)
        {
            throw new CommandException(
                ExitCode.BadArguments, "Error:  etcd 2.3 has no v3 keys: leave out --with-v3, or --dialect 2.3. Nothing was copied.");
        }

        var to = Options(call, "backup-dir", "backup-wal-dir") with { Dialect = dialect };
        var (source, target) = (SourceDirectory.ReaderOf(call, from), new DirectoryReader(SourceDirectory.Files, to));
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
        using var backend = withV3 && v3Start is null ? await LockBackendAsync(call, source.Backend).ConfigureAwait(false) : null;
        if (backend is not null)
        {
            (v3Start, content) = (backend.Index ?? 0, source.Read().Content); // Again: the log must not end before the backend.
        }
        else if (v3Start is null && (revisions is null ? File.Exists(source.Backend) : revisions.Buckets.Count > 0))
        {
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

        copy.WriteTo(to, new WalMetadata(new MemberId(DataCopy.NewId()), new ClusterId(DataCopy.NewId())), call.Console);
        if (backend is { Index: not null }) // Without an index, all its data is in the copied entries.
        {
            backend.CopyTo(target.Backend, copy.SnapshotIndex);
        }

        void LogSkipped(string reason) => call.Console.Errors.WriteLine(LogLine(reason));
    }

    /// <summary>etcdctl's line for an entry whose effect is not in the backup; null for all others.</summary>
    private static string? DescribeOmission(Entry entry, bool withV3) =>
        entry.Type == EntryType.ConfChange ? "ignoring EntryConfChange raft entry"
        : V3Entries.IsV3(entry) ? withV3 ? null : "ignoring v3 raft entry"
        : V2CommandCodec.Decode(entry.Data) is { Method: V2Method.Put } put && ClusterKeys.TryParseAttributes(put.Path, out _)
            ? $"ignoring member attribute update on {put.Path}"
        : null;

    private static DataDirectoryOptions Options(Invocation call, string directory, string wal) => new()
    {
        Path = SourceDirectory.Optional(call, directory) ?? ".",
        PathFlag = $"--{directory}",
        WalPath = SourceDirectory.Optional(call, wal),
        WalPathFlag = $"--{wal}",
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

    private static async Task<LockedBackend> LockBackendAsync(Invocation call, string path)
    {
        if (!File.Exists(path))
        {
            throw new IOException($"open {DisplayPath(path)}: no such file or directory");
        }

        for (var waited = TimeSpan.Zero; ; waited += LockPollInterval)
        {
            if (LockedBackend.TryLock(SourceDirectory.Files, path) is { } held)
            {
                return held;
            }

            if (waited == LockWarningDelay)
            {
                call.Console.Errors.WriteLine(LogLine($"waiting to acquire lock on {DisplayPath(path)}"));
                await call.Console.Errors.FlushAsync().ConfigureAwait(false);
            }

            await Task.Delay(LockPollInterval).ConfigureAwait(false);
        }
    }

    private static string DisplayPath(string path) => path.StartsWith("./", StringComparison.Ordinal) ? path[2..] : path;

    /// <summary>Formats a log line as etcdctl does for this command.</summary>
    private static string LogLine(string text) =>
        string.Create(CultureInfo.InvariantCulture, $"{DateTime.Now:yyyy-MM-dd HH:mm:ss.ffffff} I | {text}");
}
