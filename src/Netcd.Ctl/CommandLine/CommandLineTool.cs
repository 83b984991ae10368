using Netcd.Ctl.Output;

namespace Netcd.Ctl.CommandLine;

/// <summary>Finds the command that a command line means, reads its flags, and runs it.</summary>
/// <param name="name">The name by which the program was called.</param>
/// <param name="version">What <c>--version</c> and the help show.</param>
/// <param name="commands">All commands.</param>
/// <param name="flags">The flags before the command.</param>
/// <param name="moreFlags">Those among them that etcdctl does not have, and its help does not list.</param>
internal sealed class CommandLineTool(
    string name, string version, IReadOnlyList<Command> commands, IReadOnlyList<CommandFlag> flags, IReadOnlyList<CommandFlag> moreFlags)
{
    private const string Usage = "A simple command line client for etcd.";

    private static readonly CommandFlag Help = new(FlagKind.Switch, "help, h", "show help");
    private static readonly CommandFlag Version = new(FlagKind.Switch, "version, v", "print the version");
    private static readonly Command HelpCommand =
        new("help", "Shows a list of commands or help for one command") { Arguments = "[command]" };

    private readonly CommandFlag[] _globalFlags = [.. flags, .. moreFlags, Help, Version];

    private bool IsEtcdctl => name == "etcdctl";

    /// <summary>Runs it; the result is the exit code.</summary>
    public async Task<int> RunAsync(
        IReadOnlyList<string> arguments, Terminal console, IReadOnlyDictionary<string, string> variables)
    {
        var global = new ParsedFlags(_globalFlags);
        if (FlagParser.Parse(arguments, global) is { } problem)
        {
            return Refuse(console, $"Incorrect Usage. {problem}\n\n{ProgramPage()}", problem);
        }

        if (global.TwoFormsOfOneFlag() is { } ambiguity)
        {
            return Refuse(console, $"{ambiguity}\n{ProgramPage()}", ambiguity);
        }

        if (global.Switch("help"))
        {
            return Show(console, ProgramPage());
        }

        if (global.Switch("version"))
        {
            return Show(console, $"{name} version: {version}\nAPI version: 2\n");
        }

        var call = new Invocation(new ParsedFlags([]), global, console, variables) { IsEtcdctl = IsEtcdctl };
        return await RunOneOfAsync(commands, name, ProgramPage, global.Arguments, call).ConfigureAwait(false);
    }

    /// <summary>Goes on with the first word, which names a command.</summary>
    /// <param name="among">The commands that there are.</param>
    /// <param name="path">The words before it, as the help shows them.</param>
    /// <param name="page">The help if there is no word.</param>
    /// <param name="words">The command and what is behind it.</param>
    /// <param name="call">The call so far.</param>
    private async Task<int> RunOneOfAsync(
        IReadOnlyList<Command> among, string path, Func<string> page, IReadOnlyList<string> words, Invocation call)
    {
        if (words.Count == 0)
        {
            return Show(call.Console, page());
        }

        var rest = words.Skip(1).ToArray();
        if (HelpCommand.IsCalled(words[0]))
        {
            return rest.Length == 0
                ? Show(call.Console, page())
                : ShowTopic(among, path, rest[0], call.Console);
        }

        return among.FirstOrDefault(command => command.IsCalled(words[0])) switch
        {
            null => ShowTopic(among, path, words[0], call.Console),
            { Commands.Count: > 0 } group => await RunGroupAsync(group, $"{path} {group.Name}", rest, call).ConfigureAwait(false),
            var command => await RunCommandAsync(command, $"{path} {command.Name}", rest, call).ConfigureAwait(false),
        };
    }

    private async Task<int> RunGroupAsync(Command group, string path, string[] words, Invocation call)
    {
        var page = HelpPages.OfGroup(path, group, [Help]);
        var values = new ParsedFlags([Help]);
        if (Read(words, values) is { } problem)
        {
            return Refuse(call.Console, $"Incorrect Usage. {problem}\n\n{page}", problem);
        }

        if (values.Switch("help"))
        {
            return Show(call.Console, page);
        }

        if (values.Arguments is [var first] && HelpCommand.IsCalled(first))
        {
            return Show(call.Console, HelpPages.OfProgram(path, path, group.Usage, version, group.Commands, [Help]));
        }

        return await RunOneOfAsync(group.Commands, path, () => page, values.Arguments, call).ConfigureAwait(false);
    }

    private async Task<int> RunCommandAsync(Command command, string path, string[] words, Invocation call)
    {
        var values = new ParsedFlags([.. command.Flags, .. command.MoreFlags, Help]) { Global = command.IsOfEtcdctl ? null : call.Global };
        if (Read(FlagParser.FlagsFirst(words, values, command.IsOfEtcdctl), values) is { } problem)
        {
            var page = HelpPages.OfCommand(path, AsListed(command));
            return Refuse(call.Console, $"Incorrect Usage: {problem}\n\n{page}", problem + HintOfPlace(problem, command, call));
        }

        if (values.Switch("help"))
        {
            return Show(call.Console, HelpPages.OfCommand(path, AsListed(command)));
        }

        if (values.Arguments.Count > command.ArgumentsMax)
        {
            call.Console.Errors.WriteLine(
                $"Error:  \"{values.Arguments[command.ArgumentsMax]}\" is one argument too many. Nothing was done; {path} --help shows what there is.");
            return ExitCode.BadArguments;
        }

        if (!IsEtcdctl && !words.Contains("--"))
        {
            await WarnOfLateFlagsAsync(command, values, call).ConfigureAwait(false);
        }

        return await command.Run(call with { Flags = values }).ConfigureAwait(false);
    }

    /// <summary>Names flags that etcdctl passes over in silence: a change may go to another cluster than was meant.</summary>
    private async Task WarnOfLateFlagsAsync(Command command, ParsedFlags values, Invocation call)
    {
        foreach (var word in values.Arguments)
        {
            if (FlagParser.FindFlag(word, values) is not null)
            {
                call.Console.Errors.WriteLine(
                    $"{word} is taken for an argument, as by etcdctl, since {values.Arguments[0]} stands between flags. Write all flags before it.");
            }
            else if (FlagParser.FindFlag(word, call.Global) is { } flag)
            {
                call.Console.Errors.WriteLine($"{word} is taken for an argument, as by etcdctl. {PlaceOf(flag, command)}");
            }
        }

        await call.Console.Errors.FlushAsync().ConfigureAwait(false);
    }

    private string PlaceOf(CommandFlag flag, Command command) => $"Write it before the command: {name} --{flag.Name} ... {command.Name} ...";

    private static string? Read(IReadOnlyList<string> words, ParsedFlags values) =>
        FlagParser.Parse(words, values) ?? values.TwoFormsOfOneFlag();

    /// <summary>What to do with a flag of the program that stands behind a command, where etcdctl does not know it.</summary>
    private string HintOfPlace(string problem, Command command, Invocation call) =>
        !IsEtcdctl && FlagParser.UnknownFlagIn(problem) is { } word && call.Global.Find(word) is { } flag ? $". {PlaceOf(flag, command)}" : "";

    /// <summary>Called etcdctl, netcdctl shows the help that wrappers of etcdctl know.</summary>
    private Command AsListed(Command command) =>
        IsEtcdctl ? command : command with { Flags = [.. command.Flags, .. command.MoreFlags] };

    private string ProgramPage()
    {
        var listed = commands.Where(command => command.IsOfEtcdctl || !IsEtcdctl);
        return HelpPages.OfProgram(
            name, name, Usage, version, [.. listed, HelpCommand], IsEtcdctl ? _globalFlags.Except(moreFlags) : _globalFlags);
    }

    private int ShowTopic(IReadOnlyList<Command> among, string path, string topic, Terminal console)
    {
        if (HelpCommand.IsCalled(topic))
        {
            return Show(console, HelpPages.OfCommand(calledAs: "", HelpCommand));
        }

        var command = among.FirstOrDefault(command => command.IsCalled(topic));
        if (command is null)
        {
            console.Errors.WriteLine($"No help topic for '{topic}'");
            return ExitCode.NoSuchTopic;
        }

        return Show(console, HelpPages.OfCommand($"{path} {command.Name}", AsListed(command)));
    }

    private static int Show(Terminal console, string page)
    {
        console.Output.Write(page);
        return ExitCode.Done;
    }

    private static int Refuse(Terminal console, string page, string problem)
    {
        console.Output.Write(page);
        console.Errors.WriteLine(problem);
        return ExitCode.BadArguments;
    }
}
