using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Tools.Archive;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Offline commands for a member's data directory. They need no server.</summary>
internal static class RecoveryCommands
{
    private static readonly CommandFlag DataDirectory = new(FlagKind.Text, "data-dir", "the data directory of a member, or a backup");
    private static readonly CommandFlag WalDirectory = new(FlagKind.Text, "wal-dir", "its WAL directory, if separate");
    private static readonly CommandFlag WithoutV3 = new(FlagKind.Switch, "without-v3", "omit v3 keys, leases and users");

    private static readonly CommandFlag Snapshot =
        new(FlagKind.Text, "snapshot", "a file of \"etcdctl snapshot save\", in place of --data-dir: v3 keys alone");

    private static readonly CommandFlag Dialect =
        new(FlagKind.Text, "dialect", "2.3 for a copy that etcd 2.3 can start with, 3.4 for one that etcd 3 can", "3.4")
        {
            Choices = ["2.3", "3.4"],
        };

    /// <summary>The <c>backup</c> command, as in etcdctl.</summary>
    public static Command Backup { get; } = new("backup", "backup an etcd directory")
    {
        Arguments = " ",
        Flags =
        [
            new(FlagKind.Text, "data-dir", "Path to the etcd data dir"),
            new(FlagKind.Text, "wal-dir", "Path to the etcd wal dir"),
            new(FlagKind.Text, "backup-dir", "Path to the backup dir"),
            new(FlagKind.Text, "backup-wal-dir", "Path to the backup wal dir"),
            new(FlagKind.Switch, "with-v3", "Backup v3 backend data"),
        ],
        ExtraFlags = [Dialect, WithoutV3],
        SurplusAdvice = static word => "This command copies a data directory. For the continuous backup, run netcdctl " + word switch
        {
            "list" or "changes" or "verify" or "keep" or "delete" or "dismiss" => $"archive {word}",
            "restore" => word,
            _ => "archive status",
        },
        Activity = "copying",
        Run = BackupCommand.RunAsync,
    };

    /// <summary>The commands that etcdctl does not have.</summary>
    public static IReadOnlyList<Command> Others { get; } =
    [
        new("restore", "create the data directories of a new cluster from a backup")
        {
            Arguments = " ",
            IsEtcdctlCommand = false,
            Flags =
            [
                DataDirectory,
                WalDirectory,
                Snapshot,
                .. ArchiveFlags.Source,
                .. ArchiveFlags.PointInTime,
                ArchiveFlags.Kept,
                new(FlagKind.Text, "initial-cluster", "the new members, each as name=peer-URL", "default=http://localhost:2380"),
                new(FlagKind.Text, "standby", "the names of those that are standby learners, separated by commas"),
                new(
                    FlagKind.Switch, "recovery",
                    "as a step of recover: the members ignore a leftover --force-new-cluster; --snapshot may be a copy of member/snap/db"),
                new(FlagKind.Text, "output-dir", "where to create a directory for each member, by its name"),
                new(FlagKind.Text, "output-file", "with --backup-url: create this snapshot file, and no directories"),
                WithoutV3,
                new(FlagKind.Unsigned, "bump-revision", "raise the revision and the v2 index by this much, instead of 1000000000"),
                new(FlagKind.Switch, "mark-compacted", "make every watcher list again; implied unless --bump-revision is 0"),
                Dialect,
            ],
            Activity = "restoring",
            Run = RestoreCommand.RunAsync,
        },
        new("verify", "check a data directory or a snapshot file for corruption and suggest fixes")
        {
            Arguments = " ",
            IsEtcdctlCommand = false,
            Flags = [DataDirectory, WalDirectory, Snapshot],
            Activity = "verifying",
            Run = VerifyCommand.RunAsync,
        },
        new("repair", "truncate a torn write at the end of the WAL, keeping a copy")
        {
            Arguments = " ",
            IsEtcdctlCommand = false,
            Flags =
            [
                DataDirectory,
                WalDirectory,
                new(FlagKind.Switch, "salvage", "also rewrite damaged files with all that is intact, and list what is dropped"),
                new(FlagKind.Switch, "without-peers", "with --salvage: for a member whose peers are lost for good"),
            ],
            Activity = "repairing",
            Run = RepairCommand.RunAsync,
        },
        new("recover", "find the newest copy of a stopped cluster, and print the steps that bring it back")
        {
            Arguments = "[data directory, report, backup directory or snapshot file]...",
            Description = "It changes nothing. On each machine, --report prints what its member has. Bring those reports together.",
            IsEtcdctlCommand = false,
            Flags =
            [
                DataDirectory,
                WalDirectory,
                new(FlagKind.Switch, "report", "only print what --data-dir has, for a run on another machine"),
                .. ArchiveFlags.Source,
                new(FlagKind.Text, "from", "the copy to use, even if another has more: a member's name, backup, or a timeline's ID"),
                new(FlagKind.Text, "without", "the names of the members whose machines are gone, separated by commas"),
            ],
            Activity = "examining the copies",
            Run = RecoverCommand.RunAsync,
        },
        new("dump", "print the snapshots and the WAL of a data directory")
        {
            Arguments = " ",
            IsEtcdctlCommand = false,
            Flags = [DataDirectory, WalDirectory],
            Activity = "dumping",
            Run = DumpCommand.RunAsync,
        },
    ];
}
