using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Dispatch;

/// <summary>Parses a command line, and dispatches to the command that it names.</summary>
/// <param name="name">The name that the program was invoked as.</param>
/// <param name="version">The version for <c>--version</c> and the help.</param>
/// <param name="commands">All commands.</param>
/// <param name="flags">The global flags, which precede the command.</param>
/// <param name="extraFlags">The global flags that etcdctl does not have, and that its help does not list.</param>
internal sealed class CommandLineTool(
    string name, string version, IReadOnlyList<Command> commands, IReadOnlyList<CommandFlag> flags, IReadOnlyList<CommandFlag> extraFlags)
{
    private const string Usage = "A simple command line client for etcd.";

    private static readonly CommandFlag Help = new(FlagKind.Switch, "help, h", "show help");
    private static readonly CommandFlag Version = new(FlagKind.Switch, "version, v", "print the version");
    private static readonly Command HelpCommand =
        new("help", "Shows a list of commands or help for one command") { Arguments = "[command]" };

    private readonly CommandFlag[] _globalFlags = [.. flags, .. extraFlags, Help, Version];

    /// <summary>Further names of global flags.</summary>
    public IReadOnlyDictionary<string, string> Aliases { get; init; } = ParsedFlags.NoAliases;

    /// <summary>The program's help; null for that of etcdctl.</summary>
    public CommandMap? Map { get; init; }

    /// <inheritdoc cref="Invocation.Api"/>
    public EtcdApi? Api { get; init; }

    private bool IsEtcdctl => name == "etcdctl";

    /// <summary>Runs a command line and returns the exit code.</summary>
    public async Task<int> RunAsync(
        IReadOnlyList<string> arguments, Terminal console, IReadOnlyDictionary<string, string> variables)
    {
        var global = new ParsedFlags(_globalFlags) { Aliases = Aliases };
        if (FlagParser.Parse(arguments, global) is { } problem)
        {
            return UsageError(console, $"Incorrect Usage. {problem}\n\n{ProgramPage()}", problem);
        }

        if (global.DuplicateFormError() is { } ambiguity)
        {
            return UsageError(console, $"{ambiguity}\n{ProgramPage()}", ambiguity);
        }

        if (global.Switch("help"))
        {
            return PrintHelp(console, ProgramPage());
        }

        if (global.Switch("version"))
        {
            return PrintHelp(console, $"{name} version: {version}\nAPI version: 2\n");
        }

        var call = new Invocation(new ParsedFlags([]), global, console, variables) { IsEtcdctl = IsEtcdctl, Api = Api };
        return await DispatchAsync(commands, name, ProgramPage, global.Arguments, call);
    }

    /// <summary>Dispatches on the first word, which names a command.</summary>
    /// <param name="candidates">The commands to choose from.</param>
    /// <param name="path">The preceding words, as shown in the help.</param>
    /// <param name="page">The help to show if there is no word.</param>
    /// <param name="words">The command and its arguments.</param>
    /// <param name="call">The invocation so far.</param>
    private async Task<int> DispatchAsync(
        IReadOnlyList<Command> candidates, string path, Func<string> page, IReadOnlyList<string> words, Invocation call)
    {
        if (words.Count == 0)
        {
            return PrintHelp(call.Console, page());
        }

        var rest = words.Skip(1).ToArray();
        if (HelpCommand.Matches(words[0]))
        {
            return rest.Length == 0
                ? PrintHelp(call.Console, page())
                : ShowTopic(candidates, path, rest[0], call.Console);
        }

        return candidates.FirstOrDefault(command => command.Matches(words[0])) switch
        {
            null => ShowTopic(candidates, path, words[0], call.Console),
            { Subcommands.Count: > 0 } group => await RunGroupAsync(group, $"{path} {group.Name}", rest, call),
            var command => await RunCommandAsync(command, $"{path} {command.Name}", rest, call),
        };
    }

    private async Task<int> RunGroupAsync(Command group, string path, string[] words, Invocation call)
    {
        var page = HelpPages.OfGroup(path, group, [Help]) + CommandMap.PointTo(EtcdApi.V3, path);
        var values = new ParsedFlags([Help]);
        if (ParseFlags(words, values) is { } problem)
        {
            return UsageError(call.Console, $"Incorrect Usage. {problem}\n\n{page}", problem);
        }

        if (values.Switch("help"))
        {
            return PrintHelp(call.Console, page);
        }

        if (values.Arguments is [var first] && HelpCommand.Matches(first))
        {
            return PrintHelp(call.Console, HelpPages.OfProgram(path, path, group.Usage, version, group.Subcommands, [Help]));
        }

        return await DispatchAsync(group.Subcommands, path, () => page, values.Arguments, call);
    }

    private async Task<int> RunCommandAsync(Command command, string path, string[] words, Invocation call)
    {
        var values =
            new ParsedFlags([.. command.Flags, .. command.ExtraFlags, Help]) { Global = command.IsEtcdctlCommand ? null : call.Global };
        if (ParseFlags(FlagParser.MoveFlagsFirst(words, values, command.IsEtcdctlCommand), values) is { } problem)
        {
            var page = HelpPages.OfCommand(path, AsListed(command));
            return UsageError(call.Console, $"Incorrect Usage: {problem}\n\n{page}", problem + MisplacedFlagHint(problem, command, call));
        }

        if (values.Switch("help"))
        {
            return PrintHelp(call.Console, HelpPages.OfCommand(path, AsListed(command)) + CommandMap.PointTo(EtcdApi.V3, path));
        }

        if (values.Arguments.Count > command.ArgumentsMax)
        {
            call.Console.Errors.WriteLine(
                $"Error:  \"{values.Arguments[command.ArgumentsMax]}\" is an unexpected argument. Nothing was done; {path} --help shows "
                    + $"what there is.");
            return ExitCode.BadArguments;
        }

        if (!IsEtcdctl && !words.Contains("--"))
        {
            await WarnOfMisplacedFlagsAsync(command, values, call);
        }

        try
        {
            return await command.RunWithProgressAsync(call with { Flags = values, IsEtcdctlCommand = command.IsEtcdctlCommand });
        }
        catch (Exception failure) when (FailureMessages.IsOfCommand(failure))
        {
            throw call.PasswordHint.Explain(FailureMessages.ErrorOf(call, failure));
        }
    }

    /// <summary>
    /// Warns about misplaced flags, which etcdctl silently takes as arguments. A change could otherwise go to the wrong cluster.
    /// </summary>
    private async Task WarnOfMisplacedFlagsAsync(Command command, ParsedFlags values, Invocation call)
    {
        foreach (var word in values.Arguments)
        {
            if (FlagParser.FindFlag(word, values) is not null)
            {
                call.Console.Errors.WriteLine(
                    $"{word} is treated as an argument, as in etcdctl, since {values.Arguments[0]} is between flags. Write all flags "
                        + $"before it.");
            }
            else if (FlagParser.FindFlag(word, call.Global) is { } flag)
            {
                call.Console.Errors.WriteLine($"{word} is treated as an argument, as in etcdctl. {PlacementAdvice(flag, command)}");
            }
        }

        await call.Console.Errors.FlushAsync();
    }

    private string PlacementAdvice(CommandFlag flag, Command command) =>
        $"Write it before the command: {name} --{flag.Name} ... {command.Name} ...";

    private static string? ParseFlags(IReadOnlyList<string> words, ParsedFlags values) =>
        FlagParser.Parse(words, values) ?? values.DuplicateFormError();

    /// <summary>Returns a hint for a global flag that follows the command, where etcdctl does not recognize it.</summary>
    private string MisplacedFlagHint(string problem, Command command, Invocation call) =>
        !IsEtcdctl && FlagParser.UnknownFlagIn(problem) is { } word && call.Global.Find(word) is { } flag
            ? $". {PlacementAdvice(flag, command)}"
            : "";

    /// <summary>
    /// Returns the command as the help lists it. When invoked as etcdctl, netcdctl shows the help that etcdctl's wrappers expect.
    /// </summary>
    private Command AsListed(Command command) =>
        IsEtcdctl ? command : command with { Flags = [.. command.Flags, .. command.ExtraFlags] };

    private string ProgramPage() => Map is not null
        ? Map.Format() + HelpPages.GlobalOptions(_globalFlags)
        : HelpPages.OfProgram(
            name, name, Usage, version, [.. commands.Where(command => command.IsEtcdctlCommand), HelpCommand],
            _globalFlags.Except(extraFlags));

    private int ShowTopic(IReadOnlyList<Command> candidates, string path, string topic, Terminal console)
    {
        if (HelpCommand.Matches(topic))
        {
            return PrintHelp(console, HelpPages.OfCommand(calledAs: "", HelpCommand));
        }

        var command = candidates.FirstOrDefault(command => command.Matches(topic));
        if (command is null)
        {
            console.Errors.WriteLine($"No help topic for '{topic}'");
            return ExitCode.NoSuchTopic;
        }

        var calledAs = $"{path} {command.Name}";
        return PrintHelp(console, HelpPages.OfCommand(calledAs, AsListed(command)) + CommandMap.PointTo(EtcdApi.V3, calledAs));
    }

    private static int PrintHelp(Terminal console, string page)
    {
        console.Output.Write(page);
        return ExitCode.Success;
    }

    private static int UsageError(Terminal console, string page, string problem)
    {
        console.Output.Write(page);
        console.Errors.WriteLine(problem);
        return ExitCode.BadArguments;
    }
}
