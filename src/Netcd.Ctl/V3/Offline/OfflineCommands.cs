using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Output;
using Netcd.Ctl.Printing;
using Netcd.Ctl.Tools.Recovery;
using Netcd.Ctl.V3.Cluster;
using Netcd.Server.Lifecycle;

namespace Netcd.Ctl.V3.Offline;

/// <summary>The commands of etcdutl, and those that etcdctl shares with it. <c>Recovery/</c> does the work.</summary>
internal static class OfflineCommands
{
    private const string StatusDescription = """
        When --write-out is set to simple, this command prints out comma-separated status lists for each endpoint.
        The items in the lists are hash, revision, total keys, total size.
        """;

    private static readonly Command Status = new("status", "Gets backend snapshot status of a given file")
    {
        Arguments = "<filename>",
        Activity = "reading",
        Run = PrintStatus,
    };

    private static readonly Command Restore =
        new("restore", "Restores an etcd member snapshot to an etcd directory") { Activity = "restoring", Run = RestoreAsync };

    /// <summary>Only <c>defrag</c> waits for a lock, and before 3.7 without a limit.</summary>
    public static CommandFlag LockTimeout =>
        new(FlagKind.Duration, "timeout", "how long to wait for the lock on the db file (0: no limit)", ReleaseMinor >= 7 ? "10s" : "0s")
        {
            IsOfEtcd36 = true,
        };

    public static Command EtcdctlSnapshot { get; } = SnapshotGroup(
        SnapshotSaveCommand.Command,
        Deprecated(Restore) with
        {
            Arguments = "<filename> [options]",
            Description = "Moved to `etcdutl snapshot restore ...`",
            Flags = RestoreFlags(new(FlagKind.Text, "data-dir", "Path to the data directory"), mapSize: ""),
        },
        Deprecated(Status) with
        {
            Usage = $"[deprecated] {Status.Usage}",
            Description = $"{StatusDescription}\n\nMoved to 'etcdutl snapshot status ...'",
        });

    public static Command EtcdutlSnapshot => SnapshotGroup(
        SnapshotSaveCommand.Command with
        {
            IsHidden = true,
            Run = call =>
            {
                call.Console.Errors.WriteLine("Command \"save\" is deprecated, Use `etcdctl snapshot save` to download snapshot");
                throw V3Exit.Usage("In order to download snapshot use: `etcdctl snapshot save ...`");
            },
        },
        Restore with
        {
            Arguments = "<filename> --data-dir {output dir} [options]",
            Flags = RestoreFlags(
                new(FlagKind.Text, "data-dir", "Path to the output data directory") { IsRequired = ReleaseMinor == 5 }, "10737418240"),
        },
        Status);

    public static Command Defrag { get; } = new("defrag", "Defragments the storage of the etcd")
    {
        Flags = [new(FlagKind.Text, "data-dir", "Required. Defragments a data directory not in use by etcd.") { IsRequired = true }],
        Activity = "defragmenting",
        Run = call => SucceedAsync(OfflineDefrag.RunAsync(call.Flags.Text("data-dir"), call.Console, call.Global.Duration("timeout"))),
    };

    public static Command Backup { get; } = new("backup", "[legacy] offline backup of etcd directory")
    {
        Flags =
        [
            new(FlagKind.Text, "data-dir", "Path to the etcd data dir") { IsRequired = true },
            new(FlagKind.Text, "wal-dir", "Path to the etcd wal dir"),
            new(FlagKind.Text, "backup-dir", "Path to the backup dir") { IsRequired = true },
            new(FlagKind.Text, "backup-wal-dir", "Path to the backup wal dir"),
            new(FlagKind.Switch, "with-v3", "Backup v3 backend data", "true"),
        ],
        Activity = "copying",
        Run = call => SucceedAsync(BackupCommand.RunAsync(
            new BackupOptions(call.Flags.Text("data-dir"), call.Flags.Text("backup-dir"))
            {
                WalDir = call.Flags.Text("wal-dir"),
                BackupWalDir = call.Flags.Text("backup-wal-dir"),
                WithV3 = call.Flags.Switch("with-v3"),
                WithoutV3 = !call.Flags.Switch("with-v3"),
                WaitsForLock = false,
            },
            call.Console)),
    };

    /// <summary>The etcdutl whose required flags and defaults apply. Like the stamp, nothing that depends on it may be stored.</summary>
    private static int ReleaseMinor => ReleaseStamp.Read()?.Server.Minor ?? 5;

    private static Command SnapshotGroup(params Command[] commands) =>
        new("snapshot", "Manages etcd node snapshots") { Arguments = "<subcommand>", Subcommands = commands };

    /// <summary>Adds etcdctl's notice. netcdctl, which may be installed without the name etcdutl, omits it.</summary>
    private static Command Deprecated(Command command) => command with
    {
        Run = call =>
        {
            call.Console.Errors.Write(call.IsEtcdctl ? $"Deprecated: Use `etcdutl snapshot {command.Name}` instead.\n\n" : "");
            return command.Run(call);
        },
    };

    /// <summary>The size of the memory map is accepted and unused: netcd does not map the file.</summary>
    private static CommandFlag[] RestoreFlags(CommandFlag dataDir, string mapSize) =>
    [
        dataDir,
        new(FlagKind.Text, "wal-dir", "Path to the WAL directory (use --data-dir if none given)"),
        new(FlagKind.Text, "initial-cluster", "Initial cluster configuration for restore bootstrap", "default=http://localhost:2380"),
        new(FlagKind.Text, "initial-cluster-token", "Initial cluster token for the etcd cluster during restore bootstrap", "etcd-cluster"),
        new(
            FlagKind.Text,
            "initial-advertise-peer-urls",
            "List of this member's peer URLs to advertise to the rest of the cluster",
            "http://localhost:2380"),
        new(FlagKind.Text, "name", "Human-readable name for this member", "default"),
        new(FlagKind.Switch, "skip-hash-check", "Ignore snapshot integrity hash value (required if copied from data directory)"),
        new(FlagKind.Unsigned, "bump-revision", "How much to increase the latest revision after restore"),
        new(
            FlagKind.Switch,
            "mark-compacted",
            "Mark the latest revision after restore as the point of scheduled compaction "
                + "(required if --bump-revision > 0, disallowed otherwise)"),
        new(
            FlagKind.Unsigned,
            "initial-memory-map-size",
            "Initial memory map size of the database in bytes. It uses the default value if not defined or defined to 0",
            mapSize),
    ];

    private static Task<int> RestoreAsync(Invocation call)
    {
        V3Exit.Require(call.Arguments.Count == 1, "snapshot restore requires exactly one argument");
        var flags = call.Flags;
        return SucceedAsync(SnapshotRestore.RunAsync(
            new SnapshotRestoreOptions(call.Arguments[0])
            {
                Name = flags.Text("name"),
                DataDir = flags.Text("data-dir"),
                WalDir = flags.Text("wal-dir"),
                InitialCluster = flags.Text("initial-cluster"),
                InitialClusterToken = flags.Text("initial-cluster-token"),
                PeerUrls = flags.Text("initial-advertise-peer-urls"),
                SkipHashCheck = flags.Switch("skip-hash-check"),
                BumpRevision = flags.Unsigned("bump-revision"),
                MarkCompacted = flags.Switch("mark-compacted"),
                RaisesSoleMember = !call.IsEtcdctl && !flags.IsGiven("bump-revision") && !flags.IsGiven("mark-compacted"),
            },
            call.Console));
    }

    private static Task<int> PrintStatus(Invocation call)
    {
        V3Exit.Require(call.Arguments.Count == 1, "snapshot status requires exactly one argument");
        var printer = new V3Output(call);
        var status = SnapshotStatus.Read(call.Arguments[0], SourceDirectory.FilesFor(call.Console), countsKeys: printer.IsAtLeast36);
        string[] version = status.Version is null && !printer.IsAtLeast36 ? [] : [status.Version ?? ""];
        var table = new TextTable(
            ["hash", "revision", "total keys", "total size", .. version.Select(_ => "version")],
            [[$"{status.Hash:x}", $"{status.Revision}", $"{status.TotalKey}", V3Output.Size(status.TotalSize), .. version]]);
        printer.Print(V3Report.OfTable(table) with
        {
            Fields = output =>
            {
                output.Field("Hash", status.Hash);
                output.Field("Revision", status.Revision);
                output.Field("Keys", status.TotalKey);
                output.Field("Size", status.TotalSize);
                Array.ForEach(version, text => output.Field("Version", text));
            },
            Json = () => version.Aggregate(
                new GoJsonObject().Always("hash", status.Hash).Always("revision", status.Revision)
                    .Always("totalKey", status.TotalKey).Always("totalSize", status.TotalSize),
                static (json, text) => json.Always("version", text)),
        });
        return Task.FromResult(ExitCode.Success);
    }

    private static async Task<int> SucceedAsync(Task work)
    {
        await work;
        return ExitCode.Success;
    }
}
