using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>The commands that work on a whole subtree, which etcdctl does not have.</summary>
internal static class SubtreeCommands
{
    /// <summary>Listings and watches of a directory omit hidden keys, so a command can find them only by name.</summary>
    public const string HiddenKeysNote = "Hidden keys, which begin with _, are left out unless they are named themselves.";

    public static IReadOnlyList<Command> All { get; } =
    [
        new("import", "import the keys of an exported file into a directory")
        {
            Arguments = "<file> [key]",
            IsEtcdctlCommand = false,
            Flags =
            [
                ApiChoice.Flag,
                new(FlagKind.Switch, "dry-run, n", "show what would change, and change nothing"),
                new(FlagKind.Switch, "delete", "also remove the keys below the directory that the file does not have"),
                new(FlagKind.Text, "snap", "instead of an exported file, a snapshot of any etcd"),
                new(FlagKind.List, "hidden", "a hidden key to import from the snapshot, too"),
                new(FlagKind.Number, "c", "number of concurrent clients", "10"),
            ],
            Run = ImportCommand.RunAsync,
        },
        new("copy", "copy a directory to another cluster, and keep it in sync until CTRL+C")
        {
            Arguments = "<key>",
            Description = HiddenKeysNote,
            IsEtcdctlCommand = false,
            Flags =
            [
                ApiChoice.Flag,
                .. TargetCluster.Flags,
                new(FlagKind.Text, "to-key", "the target directory, if it differs"),
                new(FlagKind.Switch, "delete", "also remove the keys in the target directory that the source does not have"),
                new(FlagKind.Switch, "once", "copy once, compare, and end"),
                new(FlagKind.Switch, "dry-run, n", "show what would change, and change nothing"),
            ],
            Run = CopyCommand.RunAsync,
        },
        new("edit", "change the value of a key in your editor")
        {
            Arguments = "<key>",
            IsEtcdctlCommand = false,
            Flags = [ApiChoice.Flag],
            Run = EditCommand.RunAsync,
        },
    ];
}
