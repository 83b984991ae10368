using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Dispatch;

/// <summary>Parses a command line as etcdctl's v2 commands do, and dispatches to the command that it names.</summary>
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

    /// <summary>Runs a command line and returns the exit code.</summary>
    public async Task<int> RunAsync(
        IReadOnlyList<string> arguments, Terminal console, IReadOnlyDictionary<string, string> variables)
    {
        var global = new ParsedFlags(_globalFlags);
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

        var call = new Invocation(new ParsedFlags([]), global, console, variables) { IsEtcdctl = true, IsEtcdctlCommand = true };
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
        var page = HelpPages.OfGroup(path, group, [Help]);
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

    private static async Task<int> RunCommandAsync(Command command, string path, string[] words, Invocation call)
    {
        var values = new ParsedFlags([.. command.Flags, .. command.ExtraFlags, Help]);
        if (ParseFlags(FlagParser.MoveFlagsFirst(words, values), values) is { } problem)
        {
            var page = HelpPages.OfCommand(path, command);
            return UsageError(call.Console, $"Incorrect Usage: {problem}\n\n{page}", problem);
        }

        if (values.Switch("help"))
        {
            return PrintHelp(call.Console, HelpPages.OfCommand(path, command));
        }

        try
        {
            return await command.RunWithProgressAsync(call with { Flags = values });
        }
        catch (Exception failure) when (FailureMessages.IsOfCommand(failure))
        {
            throw call.PasswordHint.Explain(FailureMessages.ErrorOf(call, failure));
        }
    }

    private static string? ParseFlags(IReadOnlyList<string> words, ParsedFlags values) =>
        FlagParser.Parse(words, values) ?? values.DuplicateFormError();

    private string ProgramPage() => HelpPages.OfProgram(
        name, name, Usage, version, [.. commands.Where(command => command.IsEtcdctlCommand), HelpCommand], _globalFlags.Except(extraFlags));

    private static int ShowTopic(IReadOnlyList<Command> candidates, string path, string topic, Terminal console)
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
        return PrintHelp(console, HelpPages.OfCommand(calledAs, command));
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
