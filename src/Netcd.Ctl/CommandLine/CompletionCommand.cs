using Netcd.Ctl.Output;

namespace Netcd.Ctl.CommandLine;

/// <summary>The <c>completion</c> command, which prints shell completion scripts.</summary>
internal static class CompletionCommand
{
    private const string Name = "completion";

    private static readonly string[] Shells = ["bash", "zsh", "fish", "powershell"];

    /// <summary>Creates the command of the v2 table.</summary>
    /// <param name="program">Returns the program's name, global flags and commands.</param>
    public static Command ForV2(Func<Command> program) => new(Name, "print a shell completion script")
    {
        Arguments = $"<{string.Join('|', Shells)}>",
        IsEtcdctlCommand = false,
        Run = call => Print(call, call.Argument(index: 0, $"name a shell: {string.Join(", ", Shells)}"), program()),
    };

    /// <summary>Creates the group that etcdctl 3.5 and etcdutl have.</summary>
    public static Command ForV3(string name, Func<Command> program) =>
        new(Name, "Generate the autocompletion script for the specified shell")
        {
            Description = $"Generate the autocompletion script for {name} for the specified shell.\n"
                + "See each sub-command's help for details on how to use the generated script.",
            Subcommands =
            [
                .. Shells.Select(shell => new Command(shell, $"Generate the autocompletion script for {shell}")
                {
                    Run = call => Print(call, shell, program()),
                }),
            ],
        };

    /// <summary>Merges a v2 and a v3 command of the same name. Each gets the flags of its group, and the global ones.</summary>
    /// <param name="v2">The command of the v2 table.</param>
    /// <param name="v3">That of the v3 table.</param>
    /// <param name="inherited">The flags of v3 that its ancestors have.</param>
    /// <param name="verbs">The API whose subcommands a group of both has; null for those of both.</param>
    public static Command Merge(Command v2, Command v3, IReadOnlyList<CommandFlag> inherited, EtcdApi? verbs)
    {
        var (isRoot, flags) = (inherited is [], (CommandFlag[])[.. inherited, .. v3.Flags]);
        return v2 with
        {
            Flags = [.. FlagsOf(v2).Concat(flags).Concat(v2.Subcommands is [] || isRoot ? CommandMap.Options : []).DistinctBy(NameOf)],
            ExtraFlags = [],
            Subcommands =
            [
                .. from command in v2.Subcommands
                   let same = v3.Subcommands.FirstOrDefault(other => other.Name == command.Name)
                   where same is not null || isRoot || verbs != EtcdApi.V3
                   select same is null ? WithInherited(command, CommandMap.Options) : Merge(command, same, flags, verbs),
                .. v3.Subcommands.ExceptBy(v2.Subcommands.Select(command => command.Name), command => command.Name)
                    .Where(_ => isRoot || verbs != EtcdApi.V2).Select(command => WithInherited(command, flags)),
            ],
        };
    }

    private static Command WithInherited(Command command, IReadOnlyList<CommandFlag> inherited) => command with
    {
        Flags = [.. command.Flags.Concat(inherited).DistinctBy(NameOf)],
        Subcommands = [.. command.Subcommands.Select(inner => WithInherited(inner, [.. command.Flags, .. inherited]))],
    };

    private static string NameOf(CommandFlag flag) => flag.Name;

    private static Task<int> Print(Invocation call, string shell, Command program)
    {
        var (commands, flags) = (program.Subcommands.Where(command => command.Name is not (Name or "help")).ToArray(), program.Flags);
        var table = TableOf(commands, flags);
        var script = shell switch
        {
            "bash" => CompletionScript.Bash(table),
            "zsh" => CompletionScript.Zsh(table),
            "fish" => CompletionScript.Fish(table, commands.SelectMany(Descriptions).Concat(flags.Select(Description))),
            "powershell" or "pwsh" => CompletionScript.PowerShell(table),
            var other => throw CommandException.Error(
                ExitCode.BadArguments, $"there is no completion for {other}; name one of {string.Join(", ", Shells)}"),
        };
        call.Console.Output.Write(script.Replace("netcdctl", program.Name, StringComparison.Ordinal));
        return Task.FromResult(ExitCode.Success);
    }

    /// <summary>
    /// Builds the completion table. It maps the commands typed so far to what can follow, and each flag that takes a value to its
    /// allowed values. Those are empty if the value can be anything, such as a file.
    /// </summary>
    private static List<(string Typed, string Next)> TableOf(Command[] commands, IReadOnlyList<CommandFlag> flags)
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
            table.Add(($"help {command.Name}", string.Join(' ', command.Subcommands.Select(inner => inner.Name))));
            table.AddRange(command.Subcommands.Select(inner => ($"{command.Name} {inner.Name}", Names(FlagsOf(inner)))));
        }

        // A name may be a switch in one command and take a value in another, as --prefix does.
        var withValue = commands.Concat(commands.SelectMany(command => command.Subcommands)).SelectMany(FlagsOf).Concat(flags)
            .SelectMany(flag => flag.AllNames, (flag, name) => (Flag: flag, Name: name)).GroupBy(named => named.Name, named => named.Flag)
            .Where(same => same.All(flag => flag.Kind != FlagKind.Switch) || same.Key == "w"); // Only v2's "role grant" has another -w.
        table.AddRange(withValue.Select(same =>
            (CommandFlag.WithDashes(same.Key), string.Join(' ', same.SelectMany(flag => flag.Choices).Distinct()))));
        return table;
    }

    private static IEnumerable<CommandFlag> FlagsOf(Command command) => command.Flags.Concat(command.ExtraFlags);

    private static string Names(IEnumerable<CommandFlag> flags) => string.Join(' ', flags.Select(WithDashes));

    private static string WithDashes(CommandFlag flag) => CommandFlag.WithDashes(flag.Name);

    private static IEnumerable<(string Word, string Meaning)> Descriptions(Command command) =>
        command.Subcommands.SelectMany(Descriptions).Concat(FlagsOf(command).Select(Description)).Prepend((command.Name, command.Usage));

    private static (string Word, string Meaning) Description(CommandFlag flag) => (WithDashes(flag), flag.Usage);
}
