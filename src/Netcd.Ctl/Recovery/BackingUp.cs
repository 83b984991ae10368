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

/// <summary><c>backup</c>: a copy of a member's directory that starts as a cluster of its own. The member may run.</summary>
internal static class BackingUp
{
    private static readonly TimeSpan PatienceWithLock = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan BetweenLooks = TimeSpan.FromMilliseconds(50);

    public static async Task<int> RunAsync(Invocation call)
    {
        try
        {
            await CopyAsync(call).ConfigureAwait(false);
            return ExitCode.Done;
        }
        catch (Exception problem) when (DataCopy.IsDataError(problem))
        {
            throw new CommandException(ExitCode.BadArguments, LogLine(problem.Message));
        }
    }

    private static async Task CopyAsync(Invocation call)
    {
        var from = Options(call, "data-dir", "wal-dir");
        var dialect = Source.DialectOf(call);
        var withV3 = call.Flags.Switch("with-v3");
        if (withV3 && dialect == Dialect.Etcd23)
        {
            throw new CommandException(
                ExitCode.BadArguments, "Error:  etcd 2.3 has no v3 keys: leave out --with-v3, or --dialect 2.3. Nothing was copied.");
        }

        var to = Options(call, "backup-dir", "backup-wal-dir") with { Dialect = dialect };
        var (source, target) = (Source.ReaderOf(call, from), new DirectoryReader(Source.Files, to));
        Source.RequireRights(source);
        foreach (var directory in new[] { source.Snapshots, source.Wal }.Where(directory => !Directory.Exists(directory)))
        {
            throw new IOException($"open {Shown(directory)}: no such file or directory");
        }

        RequireEmpty(target.Snapshots, "snapshot");
        RequireEmpty(target.Wal, "wal");

        var (stored, found) = source.ReadWithRevisions();
        using var revisions = found;
        var content = stored.Content;
        var v3Start = revisions is null || dialect == Dialect.Etcd23 ? null : V3Entries.FindStart(content, revisions);
        using var backend = withV3 && v3Start is null ? await HoldAsync(call, source.Backend).ConfigureAwait(false) : null;
        if (backend is not null)
        {
            (v3Start, content) = (backend.Index ?? 0, source.Read().Content); // Again: the log must not end before the backend.
        }
        else if (v3Start is null && (revisions is null ? File.Exists(source.Backend) : revisions.Buckets.Count > 0))
        {
            Tell($"ignoring v3 keys in {Shown(source.Backend)}");
        }

        var copy = new DataCopy(content, founders: [], dialect, v3Start) { V3Buckets = v3Start is null ? [] : revisions?.Buckets ?? [] };
        foreach (var omission in content.Entries.Select(entry => DescribeOmission(entry, withV3: v3Start is not null)).OfType<string>())
        {
            Tell(omission);
        }

        copy.WriteTo(to, new WalMetadata(new MemberId(DataCopy.NewId()), new ClusterId(DataCopy.NewId())), call.Console);
        if (backend is { Index: not null }) // Without an index, all its data is in the copied entries.
        {
            backend.CopyTo(target.Backend, copy.SnapshotIndex);
        }

        void Tell(string reason) => call.Console.Errors.WriteLine(LogLine(reason));
    }

    /// <summary>etcdctl's line for an entry whose effect is not in the backup; null for all others.</summary>
    private static string? DescribeOmission(Entry entry, bool withV3) =>
        entry.Type == EntryType.ConfChange ? "ignoring EntryConfChange raft entry"
        : V3Entries.IsV3(entry) ? withV3 ? null : "ignoring v3 raft entry"
        : KeyCommandCodec.Decode(entry.Data) is { Method: KeyMethod.Put } put && ClusterKeys.TryParseAttributes(put.Path, out _)
            ? $"ignoring member attribute update on {put.Path}"
        : null;

    private static DataDirectoryOptions Options(Invocation call, string directory, string wal) => new()
    {
        Path = Source.Optional(call, directory) ?? ".",
        PathFlag = $"--{directory}",
        WalPath = Source.Optional(call, wal),
        WalPathFlag = $"--{wal}",
    };

    private static void RequireEmpty(string directory, string content)
    {
        if (Directory.Exists(directory) && Source.Files.List(directory) is { Count: > 0 } names)
        {
            throw new IOException(
                $"failed creating backup {content} dir {Shown(directory)}: expected \"{Shown(directory)}\" to be empty, "
                + $"got [{string.Join(' ', names.Select(name => $"\"{name}\""))}]");
        }
    }

    private static async Task<HeldBackend> HoldAsync(Invocation call, string path)
    {
        if (!File.Exists(path))
        {
            throw new IOException($"open {Shown(path)}: no such file or directory");
        }

        for (var waited = TimeSpan.Zero; ; waited += BetweenLooks)
        {
            if (HeldBackend.TryHold(Source.Files, path) is { } held)
            {
                return held;
            }

            if (waited == PatienceWithLock)
            {
                call.Console.Errors.WriteLine(LogLine($"waiting to acquire lock on {Shown(path)}"));
                await call.Console.Errors.FlushAsync().ConfigureAwait(false);
            }

            await Task.Delay(BetweenLooks).ConfigureAwait(false);
        }
    }

    private static string Shown(string path) => path.StartsWith("./", StringComparison.Ordinal) ? path[2..] : path;

    /// <summary>As etcdctl writes them for this command.</summary>
    private static string LogLine(string text) =>
        string.Create(CultureInfo.InvariantCulture, $"{DateTime.Now:yyyy-MM-dd HH:mm:ss.ffffff} I | {text}");
}
