using Netcd.Ctl.Output;
using Netcd.GoText;

namespace Netcd.Ctl.CommandLine;

/// <summary>The one line for each kind of mistake in a command line, under netcdctl's own name.</summary>
internal static class Mistakes
{
    private const int WordCharsMax = 64;

    /// <param name="word">The mistyped name.</param>
    /// <param name="path">The words before it, with the program's name.</param>
    /// <param name="parent">The program or the group that they name.</param>
    public static string UnknownCommand(string word, string path, Command parent)
    {
        var nested = parent.Subcommands.Where(command => command.Subcommands.Any(inner => inner.Name == word));
        string?[] names =
        [
            FindNearest(word, parent.Subcommands.Select(static command => command.Name)),
            .. nested.Select(command => $"{command.Name} {word}"),
        ];
        var nearest = string.Join("\" or \"", names.OfType<string>());
        var list = path.Contains(' ', StringComparison.Ordinal) ? $"{path} --help" : $"{path} help all";
        return $"{path} has no command {GoStrings.Quote(word)}. "
            + (nearest == "" ? $"\"{list}\" lists its commands." : $"Did you mean \"{nearest}\"?");
    }

    /// <summary>Leaves out a value after <c>=</c>, which may be a password.</summary>
    public static string UnknownFlag(string word, string path, ParsedFlags known)
    {
        var typed = word.Split('=')[0];
        var nearest = FindNearest(typed.TrimStart('-', '–', '—'), known.Names.Where(static name => name.Length > 1));
        return $"{path} has no flag {SingleLine.Escape(typed)}. " + (nearest is not null
            ? $"Did you mean --{nearest}?"
            : $"\"{path} --help\" lists its flags. Write -- before an argument that begins with a hyphen.");
    }

    /// <summary>Returns null if the command takes all its arguments.</summary>
    public static string? FindSurplus(Command command, string path, ParsedFlags values)
    {
        var count = command.Arguments.Contains("[--]", StringComparison.Ordinal) ? values.ArgumentsBeforeDashes : null;
        if ((count ?? values.Arguments.Count) <= command.ArgumentsMax)
        {
            return null;
        }

        var word = values.Arguments[command.ArgumentsMax];
        return $"{GoStrings.Quote(word)} is an unexpected argument, so nothing was done. "
            + $"{command.SurplusAdvice?.Invoke(word) ?? $"\"{path} --help\" shows the arguments"}.";
    }

    public static string UnknownFormat(string format, string path, IReadOnlyList<string> formats) =>
        $"{path} has no output format {GoStrings.Quote(format)}. It has {string.Join(", ", formats.SkipLast(1))} and {formats[^1]}.";

    public static string InvalidValue(CommandFlag flag, string name, string value) =>
        $"{CommandFlag.WithDashes(name)} takes " + flag switch
        {
            { Kind: FlagKind.Switch } => "no value, or true or false",
            { Kind: FlagKind.Duration } => "a duration such as 30s or 10m",
            { Unit.TotalDays: 1 } => "whole days, such as 90 or 90d",
            { Unit: not null } => "whole seconds, such as 30, 30s or 10m",
            _ => "a whole number",
        } + $", not {GoStrings.Quote(value)}.";

    /// <summary>Returns the name that differs by a typing error, or else one that begins like the word.</summary>
    private static string? FindNearest(string word, IEnumerable<string> names)
    {
        var typed = word[..Math.Min(word.Length, WordCharsMax)].ToLowerInvariant().Replace('_', '-');
        return (from name in names
                let distance = EditDistance.Between(name, typed, swapIsOneEdit: true)
                where distance <= (typed.Length < 6 ? 1 : 2) || (Math.Min(name.Length, typed.Length) >= 3
                    && (name.StartsWith(typed, StringComparison.Ordinal) || typed.StartsWith(name, StringComparison.Ordinal)))
                orderby distance
                select name).FirstOrDefault();
    }
}
