namespace Netcd.Ctl.CommandLine;

/// <summary>The <c>completion</c> command, which prints shell completion scripts.</summary>
internal static class CompletionCommand
{
    private const string Name = "completion";

    private static readonly string[] Shells = ["bash", "zsh", "fish", "powershell"];

    /// <summary>Creates the command for a program with these commands and global flags.</summary>
    public static Command For(IReadOnlyList<Command> commands, IReadOnlyList<CommandFlag> flags) =>
        new(Name, "print a shell completion script")
        {
            Arguments = string.Join('|', Shells),
            IsEtcdctlCommand = false,
            Run = call => RunAsync(call, commands, flags),
        };

    private static Task<int> RunAsync(Invocation call, IReadOnlyList<Command> commands, IReadOnlyList<CommandFlag> flags)
    {
        var table = TableOf(commands, flags);
        var script = call.Argument(index: 0, $"name a shell: {string.Join(", ", Shells)}") switch
        {
            "bash" => CompletionScript.Bash(table),
            "zsh" => CompletionScript.Zsh(table),
            "fish" => CompletionScript.Fish(table, commands.SelectMany(Descriptions).Concat(flags.Select(Description))),
            "powershell" or "pwsh" => CompletionScript.PowerShell(table),
            var other => throw new CommandException(
                ExitCode.BadArguments, $"Error:  there is no completion for {other}; name one of {string.Join(", ", Shells)}"),
        };
        call.Console.Output.Write(script);
        return Task.FromResult(ExitCode.Success);
    }

    /// <summary>
    /// Builds the completion table. It maps the commands typed so far to what can follow, and each flag that takes a value to its
    /// allowed values. Those are empty if the value can be anything, such as a file.
    /// </summary>
    private static List<(string Typed, string Next)> TableOf(IReadOnlyList<Command> commands, IReadOnlyList<CommandFlag> flags)
    {
        var names = string.Join(' ', commands.Select(command => command.Name).Append(Name));
        var table = new List<(string Typed, string Next)>
        {
            ("", $"{names} help {Names(flags)}"),
            (Name, string.Join(' ', Shells)),
            ("help", names),
        };
        foreach (var command in commands)
        {
            table.Add(
                (command.Name, $"{string.Join(' ', command.Subcommands.Select(inner => inner.Name))} {Names(FlagsOf(command))}".Trim()));
            table.AddRange(command.Subcommands.Select(inner => ($"{command.Name} {inner.Name}", Names(FlagsOf(inner)))));
        }

        var withValue = commands.Concat(commands.SelectMany(command => command.Subcommands)).SelectMany(FlagsOf).Concat(flags)
            .Where(flag => flag.Kind != FlagKind.Switch).DistinctBy(flag => flag.Name);
        table.AddRange(withValue.Select(flag => (WithDashes(flag), string.Join(' ', flag.Choices))));
        return table;
    }

    private static IEnumerable<CommandFlag> FlagsOf(Command command) => command.Flags.Concat(command.ExtraFlags);

    private static string Names(IEnumerable<CommandFlag> flags) => string.Join(' ', flags.Select(WithDashes));

    private static string WithDashes(CommandFlag flag) => (flag.Name.Length == 1 ? "-" : "--") + flag.Name;

    private static IEnumerable<(string Word, string Meaning)> Descriptions(Command command) =>
        command.Subcommands.SelectMany(Descriptions).Concat(FlagsOf(command).Select(Description)).Prepend((command.Name, command.Usage));

    private static (string Word, string Meaning) Description(CommandFlag flag) => (WithDashes(flag), flag.Usage);
}
