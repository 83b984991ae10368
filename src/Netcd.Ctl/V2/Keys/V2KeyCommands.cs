using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Tools.Past;
using Netcd.Ctl.Tools.Reading;

namespace Netcd.Ctl.V2.Keys;

/// <summary>The commands that read and write keys, in the order of etcdctl's help.</summary>
internal static class V2KeyCommands
{
    private static readonly CommandFlag TimeToLive =
        new(FlagKind.Number, "ttl", "key time-to-live in seconds", "0") { Unit = TimeSpan.FromSeconds(1) };

    private static readonly CommandFlag Sort = new(FlagKind.Switch, "sort", "returns result in sorted order");
    private static readonly CommandFlag Quorum = new(FlagKind.Switch, "quorum, q", "require quorum for get request");

    private static readonly Func<string, string> QuoteAdvice = static _ => "Put a value that has blanks in quotes";

    public static IReadOnlyList<Command> All { get; } =
    [
        new("mk", "make a new key with a given value")
        {
            Arguments = "<key> <value>",
            SurplusAdvice = QuoteAdvice,
            Flags = [new(FlagKind.Switch, "in-order", "create in-order key under directory <key>"), TimeToLive],
            Run = V2KeyWriteCommands.MakeAsync,
        },
        new("mkdir", "make a new directory")
        {
            Arguments = "<key>",
            Flags = [TimeToLive],
            Run = call => V2KeyWriteCommands.WriteDirectoryAsync(call, mustExist: false),
        },
        new("rm", "remove a key or a directory")
        {
            Arguments = "<key>",
            Flags =
            [
                new(FlagKind.Switch, "dir", "removes the key if it is an empty directory or a key-value pair"),
                new(FlagKind.Switch, "recursive, r", "removes the key and all child keys(if it is a directory)"),
                new(FlagKind.Text, "with-value", "previous value"),
                new(FlagKind.Number, "with-index", "previous index", "0"),
            ],
            Run = V2KeyRemoveCommands.RemoveAsync,
        },
        new("rmdir", "removes the key if it is an empty directory or a key-value pair")
        {
            Arguments = "<key>",
            Run = V2KeyRemoveCommands.RemoveDirectoryAsync,
        },
        new("get", "retrieve the value of a key")
        {
            Arguments = "<key>",
            Flags = [Sort, Quorum],
            ExtraFlags = PastFlags.OfBackup,
            Run = static call => PastFlags.OfBackup.AreGiven(call) ? PastGet.RunV2Async(call) : V2KeyReadCommands.GetAsync(call),
        },
        new("ls", "retrieve a directory")
        {
            Arguments = "[key]",
            Flags =
            [
                Sort,
                new(FlagKind.Switch, "recursive, r", "returns all key names recursively for the given path"),
                new(FlagKind.Switch, "p", "append slash (/) to directories"),
                Quorum,
            ],
            ExtraFlags = [new(FlagKind.Switch, "tree", "print the directory as a tree, with values")],
            Run = V2KeyReadCommands.ListAsync,
        },
        new("set", "set the value of a key")
        {
            Arguments = "<key> <value>",
            SurplusAdvice = QuoteAdvice,
            Description = """
                Set sets the value of a key.

                   When <value> begins with '-', <value> is interpreted as a flag.
                   Insert '--' for workaround:

                   $ set -- <key> <value>
                """,
            Flags =
            [
                TimeToLive,
                new(FlagKind.Text, "swap-with-value", "previous value"),
                new(FlagKind.Number, "swap-with-index", "previous index", "0"),
            ],
            Run = V2KeyWriteCommands.SetAsync,
        },
        new("setdir", "create a new directory or update an existing directory TTL")
        {
            Arguments = "<key>",
            Flags = [TimeToLive],
            Run = call => V2KeyWriteCommands.WriteDirectoryAsync(call, mustExist: null),
        },
        new("update", "update an existing key with a given value")
        {
            Arguments = "<key> <value>",
            SurplusAdvice = QuoteAdvice,
            Flags = [TimeToLive],
            Run = V2KeyWriteCommands.UpdateAsync,
        },
        new("updatedir", "update an existing directory")
        {
            Arguments = "<key> <value>",
            Flags = [TimeToLive],
            Run = call => V2KeyWriteCommands.WriteDirectoryAsync(call, mustExist: true),
        },
    ];
}
