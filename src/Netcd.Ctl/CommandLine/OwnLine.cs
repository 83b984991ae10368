using System.Text.RegularExpressions;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.CommandLine;

/// <summary>A command line in netcdctl's own grammar: flags stand anywhere before <c>--</c>, and no word is guessed or dropped.</summary>
/// <param name="Path">The command, or the group if the line names none.</param>
/// <param name="Values">Its flags and arguments.</param>
/// <param name="IsHelp">Whether the word <c>help</c> precedes it.</param>
internal sealed partial record OwnLine(CommandPath Path, ParsedFlags Values, bool IsHelp)
{
    /// <param name="root">The program with its commands.</param>
    /// <param name="arguments">The line.</param>
    /// <param name="global">Receives the global flags.</param>
    /// <param name="listed">Returns the commands of both tables, of which a mistyped one may be any.</param>
    /// <exception cref="CommandException">The line has a mistake.</exception>
    public static OwnLine Parse(Command root, IEnumerable<string> arguments, ParsedFlags global, Func<CommandPath, Command> listed)
    {
        var line = new OwnLine(new([root]), new([]) { Global = global }, IsHelp: false);
        var (rest, given, hasFlags) = (new Queue<string>(arguments), new List<string>(), true);
        while (rest.TryDequeue(out var word))
        {
            var command = line.Path.Command;
            if (hasFlags && word == "--")
            {
                hasFlags = command.Subcommands.Count > 0;
            }
            else if (hasFlags && line.IsFlag(word, given.Count))
            {
                line.ReadFlag(word, rest);
            }
            else if (command.Subcommands.Count == 0 || (line is { IsHelp: true, Path.IsRoot: true } && word == CommandMap.All))
            {
                given.Add(word);
                line.Values.Arguments = given;
                if (!line.IsHelp && Mistakes.FindSurplus(command, line.Path.Words, line.Values) is { } surplus)
                {
                    throw CommandException.Error(ExitCode.BadArguments, surplus);
                }
            }
            else if (word is "help" or "h")
            {
                line = line with { IsHelp = true };
            }
            else
            {
                var next = command.Subcommands.FirstOrDefault(inner => inner.Name == word)
                    ?? throw CommandException.Error(
                        ExitCode.NoSuchTopic, Mistakes.UnknownCommand(word, line.Path.Words, listed(line.Path)));
                var values = new ParsedFlags([.. next.Flags, .. next.ExtraFlags]) { Global = global, IsOwnGrammar = true };
                line = line with { Path = new([.. line.Path.Chain, next]), Values = values };
            }
        }

        return line;
    }

    private static string NameOf(string word) => word.TrimStart('-', '–', '—').Split('=')[0];

    /// <summary>A value for a v2 key may begin with a hyphen, and the program of <c>exec-watch</c> has flags of its own.</summary>
    private bool IsFlag(string word, int argumentCount) => Path.Command switch
    {
        _ when word is ['–' or '—', _, ..] => NameOf(word).Length > 1 && Values.Find(NameOf(word)) is not null, // From a word processor.
        { IsEtcdctlCommand: false } or { Subcommands.Count: > 0 } => word is ['-', _, ..],
        { ArgumentsMax: int.MaxValue } when argumentCount > 1 =>
            FlagName().IsMatch(word) && Values.Definitions.Contains(Values.Find(NameOf(word))),
        _ => FlagName().IsMatch(word),
    };

    private void ReadFlag(string word, Queue<string> rest)
    {
        var (name, value) = (NameOf(word), word.Split('=', count: 2).ElementAtOrDefault(1));
        if (word is ['-', not '-', _, ..] && Values.Find(name) is null && Values.Find(word[1..2])?.Choices.Contains(word[2..]) == true)
        {
            (name, value) = (word[1..2], word[2..]); // As in -wjson.
        }

        var flag = (word[0] == '-' ? Values.Find(name) : null) ?? throw Refuse(Mistakes.UnknownFlag(word, Path.Words, Values));

        // An empty variable in a script must not make --dry-run the value of the flag before it.
        value ??= flag.Kind == FlagKind.Switch ? "true"
            : rest.TryDequeue(out var next) && !(next is ['-', '-', _, ..] && Values.Find(NameOf(next)) is not null) ? next
            : throw Refuse($"{CommandFlag.WithDashes(name)} needs a value.");
        if (Values.Set(flag, name, value) is not null)
        {
            throw Refuse(Mistakes.InvalidValue(flag, name, value));
        }

        static CommandException Refuse(string mistake) => CommandException.Error(ExitCode.BadArguments, mistake);
    }

    [GeneratedRegex(@"^-{1,3}[A-Za-z][\w-]*(=|$)")]
    private static partial Regex FlagName();
}
