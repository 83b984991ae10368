using Grpc.Core;
using Netcd.Client.V3;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;
using Netcd.GoText;

namespace Netcd.Ctl.Dispatch;

/// <summary>Parses a command line as etcdctl's v3 commands and etcdutl do, and dispatches to the command that it names.</summary>
/// <param name="root">The program, with its global flags and commands.</param>
internal sealed class V3CommandLineTool(Command root)
{
    private const int SuggestionDistanceMax = 2;

    public static Command HelpCommand { get; } = new("help", "Help about any command") { Arguments = "[command]" };

    /// <summary>The program's help under its own name, where it also refuses what etcdctl ignores. Null under another name.</summary>
    public CommandMap? Map { get; init; }

    /// <summary>Null for etcdutl.</summary>
    public ApiSelector.Selection? Selected { get; init; }

    private bool IsEtcdutl => root.Name == "etcdutl";

    private IReadOnlyDictionary<string, string> Aliases => IsEtcdutl ? ParsedFlags.NoAliases : FlagAliases.OfV3Commands;

    /// <summary>Runs a command line and returns the exit code.</summary>
    public async Task<int> RunAsync(IReadOnlyList<string> arguments, Terminal console, IReadOnlyDictionary<string, string> variables)
    {
        List<string> words = [.. arguments];
        var path = CommandPath.Resolve(root, words, Aliases);
        if (path.IsRoot && path.IndexOfArgument(words, Aliases) is >= 0 and var index)
        {
            RefuseUnknown(words[index], path);
            var unknown = $"unknown command {GoStrings.Quote(words[index])} for \"{root.Name}\"{Suggestions(words[index])}";
            console.Errors.Write($"Error: {unknown}\nRun '{root.Name} --help' for usage.\n");
            throw V3Exit.Error(V3Exit.Failure, unknown);
        }

        var global = new ParsedFlags([.. path.InheritedFlags, .. IsEtcdutl ? [] : V3GlobalFlags.Extra])
        {
            Aliases = Aliases,
            IsOwnGrammar = Map is not null,
        };
        var values = new ParsedFlags([.. path.OwnFlags, .. path.Command.ExtraFlags]) { Global = global, IsOwnGrammar = Map is not null };
        if (path.Command.Subcommands.Count > 0 && path.IndexOfArgument(words, Aliases) is >= 0 and var typo)
        {
            RefuseUnknown(words[typo], path); // etcdctl exits with 0 here, so a script would miss that nothing was done.
        }

        if ((PosixFlagParser.Parse(words, values) ?? MissingFlags(path.Command, values)) is { } problem)
        {
            if (Map is not null)
            {
                var flag = PosixFlagParser.UnknownFlagIn(problem);
                throw V3Exit.Fail(flag is null ? problem : Mistakes.UnknownFlag(flag, path.Words, values));
            }

            console.Errors.WriteLine($"Error: {problem}");
            (IsEtcdutl ? console.Errors : console.Output).Write(PageOf(path));
            console.Errors.WriteLine();
            throw V3Exit.Error(V3Exit.Failure, problem);
        }

        if (values.Switch("help") || path.Command.Subcommands.Count > 0 || ReferenceEquals(path.Command, HelpCommand))
        {
            return PrintHelp(path, values, console);
        }

        if (Map is not null && Mistakes.FindSurplus(path.Command, path.Words, values) is { } surplus)
        {
            throw V3Exit.Usage(surplus);
        }

        var call = new Invocation(values, global, console, variables) { IsEtcdctl = Map is null, Api = Selected?.Named };
        call = Selected is null ? call : call with { OnNothingFound = Selected.OnNothingFound };
        try
        {
            return await path.Command.RunWithProgressAsync(call);
        }
        catch (NetcdV3Exception failure)
        {
            if (failure is { MayHaveBeenApplied: true, Status: StatusCode.ResourceExhausted or StatusCode.DataLoss })
            {
                V3Session.Warn(call, V3FailureLog.MayHaveBeenApplied, "error", failure.Message); // The error reads like a refusal.
            }

            if (failure.Reason is { } reason)
            {
                console.Errors.WriteLine($"Reason: {reason}"); // Before the error, since scripts read the last line.
            }

            throw Explain(call, V3Exit.Fail(V3Session.Describe(failure)));
        }
        catch (CommandException failure)
        {
            throw Explain(call, failure);
        }
    }

    private static CommandException Explain(Invocation call, CommandException error) => call.PasswordHint.Explain(
        !call.IsEtcdctl && error.Message.Contains(V3Session.DeadlineExceeded, StringComparison.Ordinal)
            && V3FailureLog.DescribeUnreachable(call) is { } cause
            ? new CommandException(error.ExitCode, $"{error.Message}: {cause}")
            : error);

    private void RefuseUnknown(string word, CommandPath path)
    {
        if (Map is not null)
        {
            throw V3Exit.Fail(Mistakes.UnknownCommand(word, path.Words, path.IsRoot ? Map.Find(path) : path.Command));
        }
    }

    private int PrintHelp(CommandPath path, ParsedFlags values, Terminal console)
    {
        if (ReferenceEquals(path.Command, HelpCommand) && !values.Switch("help"))
        {
            List<string> topic = [.. values.Arguments];
            path = topic is [CommandMap.All] && Map is not null ? new([root]) : CommandPath.Resolve(root, topic, Aliases);
            if (path.IsRoot && values.Arguments.Count > 0 && (Map is null || topic is not [CommandMap.All]))
            {
                RefuseUnknown(values.Arguments[0], path);
                console.Errors.WriteLine($"Unknown help topic [{string.Join(' ', values.Arguments.Select(word => $"`{word}`"))}]");
            }
        }

        console.Output.Write(path.IsRoot && Map is not null
            ? Map.Format(showsAll: Selected?.Named is not null || values.Arguments is not [], V3GlobalFlags.All)
            : PageOf(path) + CommandMap.PointTo(EtcdApi.V2, path.Words));
        return ExitCode.Success;
    }

    private string PageOf(CommandPath path) => IsEtcdutl ? V3HelpPages.OfEtcdutl(path) : V3HelpPages.OfEtcdctl(path);

    private static string? MissingFlags(Command command, ParsedFlags values) =>
        command.Flags.Where(flag => flag.IsRequired && !values.IsGiven(flag.Name)).Select(flag => $"\"{flag.Name}\"")
            .Order(StringComparer.Ordinal).ToArray() is { Length: > 0 } missing && !values.Switch("help")
            ? $"required flag(s) {string.Join(", ", missing)} not set"
            : null;

    private string Suggestions(string word)
    {
        var similar = root.Subcommands.Where(command => !ReferenceEquals(command, HelpCommand)).Select(command => command.Name).Where(
            name => name.StartsWith(word, StringComparison.OrdinalIgnoreCase)
                || EditDistance.Between(name, word.ToLowerInvariant(), swapIsOneEdit: false) <= SuggestionDistanceMax);
        return string.Concat(similar.Select(name => $"\t{name}\n")) is { Length: > 0 } list ? $"\n\nDid you mean this?\n{list}" : "";
    }
}
