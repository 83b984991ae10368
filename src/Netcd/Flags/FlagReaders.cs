using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using Netcd.GoText;

namespace Netcd.Flags;

/// <summary>Parsers for basic flag types. They follow Go's grammar and error texts, and add advice.</summary>
internal static class FlagReaders
{
    public static bool Text(string text, [NotNullWhen(true)] out string? value, [NotNullWhen(false)] out string? problem)
    {
        (value, problem) = (text, null);
        return true;
    }

    /// <summary>Accepts exactly the twelve spellings of Go's strconv.ParseBool.</summary>
    public static bool Boolean(string text, out bool value, [NotNullWhen(false)] out string? problem)
    {
        bool? read = text switch
        {
            "1" or "t" or "T" or "true" or "TRUE" or "True" => true,
            "0" or "f" or "F" or "false" or "FALSE" or "False" => false,
            _ => null,
        };
        (value, problem) = (read ?? false, read is null ? "parse error (give true or false)" : null);
        return read is not null;
    }

    public static bool Unsigned(string text, out ulong value, [NotNullWhen(false)] out string? problem) =>
        ParseUnsigned(text, ulong.MaxValue, out value, out problem);

    /// <summary>Parses a count or a number of milliseconds that fits in a signed 32-bit integer.</summary>
    public static bool Count(string text, out int value, [NotNullWhen(false)] out string? problem)
    {
        var isValid = ParseUnsigned(text, int.MaxValue, out var wide, out problem);
        value = (int)wide;
        return isValid;
    }

    /// <summary>Creates a parser that accepts only the given words.</summary>
    public static FlagReader<string> OneOf(params string[] words) =>
        (string text, [NotNullWhen(true)] out string? value, [NotNullWhen(false)] out string? problem) =>
        {
            (value, problem) = words.Contains(text)
                ? (text, (string?)null)
                : (null, $"invalid value (give {Alternatives(words.Where(word => word.Length > 0).ToArray())})");
            return problem is null;
        };

    private static string Alternatives(string[] words) => $"{string.Join(", ", words[..^1])} or {words[^1]}";

    private static bool ParseUnsigned(string text, ulong max, out ulong value, [NotNullWhen(false)] out string? problem)
    {
        var outcome = GoUnsigned.Parse(text, out value);
        if (outcome == GoUnsigned.ParseStatus.Ok && value <= max)
        {
            problem = null;
            return true;
        }

        var reason = outcome == GoUnsigned.ParseStatus.Malformed ? "parse error" : "value out of range";
        problem = string.Create(CultureInfo.InvariantCulture, $"{reason} (give a whole number from 0 to {max})");
        value = 0;
        return false;
    }
}
