using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.V2.Watching;

/// <summary>The definitions of <c>watch</c> and <c>exec-watch</c>.</summary>
internal static class V2WatchCommands
{
    private static readonly CommandFlag AfterIndex = new(FlagKind.Number, "after-index", "watch after the given index", "0");

    public static IReadOnlyList<Command> All { get; } =
    [
        new("watch", "watch a key for changes")
        {
            Arguments = "<key>",
            Flags =
            [
                new(FlagKind.Switch, "forever, f", "forever watch a key until CTRL+C"),
                AfterIndex,
                new(FlagKind.Switch, "recursive, r", "returns all values for key and child keys"),
            ],
            Run = V2KeyWatchCommand.RunAsync,
        },
        new("exec-watch", "watch a key for changes and exec an executable")
        {
            Arguments = "<key> <command> [args...]",
            Flags = [AfterIndex, new(FlagKind.Switch, "recursive, r", "watch all values for key and child keys")],
            ExtraFlags =
            [
                new(FlagKind.Switch, "queue", "run the programs sequentially, each to completion"),
                new(FlagKind.Switch, "restart", "stop the running program when the next change arrives"),
            ],
            Run = ExecWatchCommand.RunAsync,
        },
    ];
}
