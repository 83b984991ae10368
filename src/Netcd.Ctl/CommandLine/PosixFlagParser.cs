using System.Text.RegularExpressions;
using Netcd.GoText;

namespace Netcd.Ctl.CommandLine;

/// <summary>Parses flags as the v3 commands of etcdctl do: <c>--name=value</c> and <c>-n value</c>, anywhere before <c>--</c>.</summary>
internal static partial class PosixFlagParser
{
    /// <summary>Parses the words into <paramref name="values"/>.</summary>
    /// <returns>The first error, in etcdctl's words; null if there is none.</returns>
    public static string? Parse(IReadOnlyList<string> words, ParsedFlags values)
    {
        var arguments = new List<string>();
        var rest = new Queue<string>(words);
        while (rest.TryDequeue(out var word))
        {
            if (word == "--")
            {
                values.ArgumentsBeforeDashes = arguments.Count;
                arguments.AddRange(rest);
                break;
            }

            if (word is not ['-', _, ..])
            {
                arguments.Add(word);
            }
            else if ((word[1] == '-' ? ParseLong(word, rest, values) : ParseShort(word[1..], rest, values)) is { } problem)
            {
                return problem;
            }
        }

        values.Arguments = arguments;
        return null;
    }

    /// <summary>Returns the word that an error of <see cref="Parse"/> calls an unknown flag; null for any other error.</summary>
    public static string? UnknownFlagIn(string error) =>
        error.StartsWith("unknown ", StringComparison.Ordinal) ? error.Split(' ', count: error[8] == 'f' ? 3 : 6)[^1] : null;

    /// <summary>Sets a flag. Returns the error for an invalid value, or null.</summary>
    public static string? Set(ParsedFlags values, CommandFlag flag, string value)
    {
        if (values.Set(flag, flag.Name, value) is not { } problem)
        {
            return null;
        }

        if (values.IsOwnGrammar)
        {
            return Mistakes.InvalidValue(flag, flag.Name, value);
        }

        var reason = problem == "parse error" ? "invalid syntax" : problem;
        var quoted = GoStrings.Quote(value);
        var names = flag.AllNames is [var name, var letter] ? $"-{letter}, --{name}" : $"--{flag.Name}";
        return $"invalid argument {quoted} for \"{names}\" flag: " + flag.Kind switch
        {
            FlagKind.Switch => $"strconv.ParseBool: parsing {quoted}: {reason}",
            FlagKind.Number => $"strconv.ParseInt: parsing {quoted}: {reason}",
            FlagKind.Unsigned => $"strconv.ParseUint: parsing {quoted}: {reason}",
            _ => DurationError(value, quoted),
        };
    }

    private static string? ParseLong(string word, Queue<string> rest, ParsedFlags values)
    {
        if (word[2] is '-' or '=')
        {
            return $"bad flag syntax: {word}";
        }

        var parts = word[2..].Split('=', count: 2);
        if (parts[0].Length == 1 || values.Find(parts[0]) is not { } flag)
        {
            return $"unknown flag: --{parts[0]}";
        }

        var value = parts.Length == 2 ? parts[1] : flag.Kind == FlagKind.Switch ? "true" : rest.Count > 0 ? rest.Dequeue() : null;
        return value is null ? $"flag needs an argument: {word}" : Set(values, flag, value);
    }

    private static string? ParseShort(string letters, Queue<string> rest, ParsedFlags values)
    {
        if (values.Find(letters[..1]) is not { } flag)
        {
            return $"unknown shorthand flag: '{letters[0]}' in -{letters}";
        }

        if (letters is [_, '=', _, ..])
        {
            return Set(values, flag, letters[2..]);
        }

        if (flag.Kind == FlagKind.Switch)
        {
            return Set(values, flag, "true") ?? (letters.Length > 1 ? ParseShort(letters[1..], rest, values) : null);
        }

        var value = letters.Length > 1 ? letters[1..] : rest.Count > 0 ? rest.Dequeue() : null;
        return value is null ? $"flag needs an argument: '{letters[0]}' in -{letters}" : Set(values, flag, value);
    }

    private static string DurationError(string value, string quoted) =>
        DurationPart().Match(value).Groups["unit"].Captures.FirstOrDefault(unit => !GoDuration.TryParse($"1{unit}", out _)) switch
        {
            null => $"time: invalid duration {quoted}",
            { Length: 0 } => $"time: missing unit in duration {quoted}",
            var unit => $"time: unknown unit {GoStrings.Quote(unit.Value)} in duration {quoted}",
        };

    [GeneratedRegex("^[-+]?(?>[0-9.]+(?<unit>[^0-9.]*))+$")]
    private static partial Regex DurationPart();
}
