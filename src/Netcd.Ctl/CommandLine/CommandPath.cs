namespace Netcd.Ctl.CommandLine;

/// <summary>A command of a v3 table with its ancestors. The flags of the root and of a group apply to all commands below them.</summary>
/// <param name="Chain">The root first, the command last.</param>
internal sealed record CommandPath(IReadOnlyList<Command> Chain)
{
    public Command Command => Chain[^1];

    public bool IsRoot => Chain.Count == 1;

    /// <summary>The words that name the command, including the program.</summary>
    public string Words => string.Join(' ', Chain.Select(command => command.Name));

    public IReadOnlyList<CommandFlag> InheritedFlags => [.. Chain.SkipLast(1).SelectMany(command => command.Flags)];

    public IReadOnlyList<CommandFlag> OwnFlags => [.. Command.Flags, new(FlagKind.Switch, "help, h", $"help for {Command.Name}")];

    /// <summary>Returns the subcommand with a name, or the only one that starts with it.</summary>
    public static Command? FindSubcommand(Command group, string word) =>
        group.Subcommands.FirstOrDefault(command => command.Name == word)
        ?? (group.Subcommands.Where(command => command.Name.StartsWith(word, StringComparison.Ordinal)).ToArray() is [var only]
            ? only
            : null);

    /// <summary>Follows the words that name subcommands, and removes them.</summary>
    public static CommandPath Resolve(Command root, List<string> words, IReadOnlyDictionary<string, string> aliases)
    {
        var path = new CommandPath([root]);
        while (path.IndexOfArgument(words, aliases) is >= 0 and var index && FindSubcommand(path.Command, words[index]) is { } next)
        {
            words.RemoveAt(index);
            path = new CommandPath([.. path.Chain, next]);
        }

        return path;
    }

    /// <summary>Returns the index of the first word that is neither a flag nor its value, or -1. An unknown flag takes a value.</summary>
    public int IndexOfArgument(List<string> words, IReadOnlyDictionary<string, string> aliases)
    {
        var known = new ParsedFlags([.. InheritedFlags, .. Command.Flags]) { Aliases = aliases };
        for (var index = 0; index < words.Count && words[index] != "--"; index++)
        {
            var word = words[index];
            if (word is not ['-', ..] && word.Length > 0)
            {
                return index;
            }

            if (word is ['-', '-', ..] or ['-', _] && !word.Contains('=') && known.Find(word.TrimStart('-'))?.Kind != FlagKind.Switch)
            {
                index++;
            }
        }

        return -1;
    }
}
