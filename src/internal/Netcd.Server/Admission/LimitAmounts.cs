using System.Globalization;

namespace Netcd.Server.Admission;

/// <summary>Reads the limits of a line as people write them, such as <c>requests = 3/s, bytes=1.5 MB</c>.</summary>
internal static class LimitAmounts
{
    /// <summary>Far beyond any use, and small enough to be multiplied by a unit.</summary>
    private const long AmountMax = 1L << 62;

    private static readonly string[] ClientLimitNames = [.. Enum.GetValues<LimitKind>().Select(LimitRule.NameOf)];

    /// <summary>Whether the limits of a client begin at this word.</summary>
    public static bool StartAt(IReadOnlyList<string> words, int index) => StartAt(words, index, ClientLimitNames);

    /// <summary>Whether a limit with one of these names begins at this word.</summary>
    public static bool StartAt(IReadOnlyList<string> words, int index, string[] names)
    {
        var text = words.ElementAtOrDefault(index + 1) is ['=', ..] ? $"{words[index]}=" : words[index];
        return Array.Exists(names, name => text.StartsWith($"{name}=", StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Returns the limits of a client by <see cref="LimitKind"/>.</summary>
    /// <exception cref="FormatException">A limit is unknown, repeated or invalid.</exception>
    public static long?[] Parse(IReadOnlyList<string> words) =>
    [
        .. Split(words, ClientLimitNames, "requests=N, bytes=N, watches=N or leases=N")
            .Select(static (text, kind) => text is null ? default(long?) : AmountOf((LimitKind)kind, text)),
    ];

    /// <summary>Returns the text of each limit in the order of the names; null for one that is missing.</summary>
    /// <exception cref="FormatException">A limit is repeated, or has none of the forms.</exception>
    public static string?[] Split(IReadOnlyList<string> words, string[] names, string forms)
    {
        var texts = new string?[names.Length];
        for (var (first, end) = (0, 1); first < words.Count; first = end++)
        {
            if (!StartAt(words, first, names))
            {
                throw new FormatException($"'{words[first]}' is not {forms}");
            }

            while (end < words.Count && Continues(words[end - 1], words[end]) && !StartAt(words, end, names))
            {
                end++;
            }

            var parts = string.Concat(words.Take(first..end)).TrimEnd(',', ';').Split('=', count: 2);
            var index = Array.FindIndex(names, name => parts[0].Equals(name, StringComparison.OrdinalIgnoreCase));
            texts[index] = texts[index] is null ? parts[1].Trim('\'') : throw new FormatException($"{names[index]} is set twice");
        }

        return texts;
    }

    /// <summary>Reads a size or a number that is no rate.</summary>
    /// <exception cref="FormatException">It is invalid.</exception>
    public static long TotalOf(string name, string text, bool isSize) => TryRead(text, isSize, isRate: false) ?? throw new FormatException(
        $"{name} must be {(isSize ? "a size, such as 1.5GB or 100Mi" : "a whole number from 0")}, not '{text}'");

    /// <summary>Whether a word belongs to the limit before it. Two numbers never do: <c>1 000</c> may be a slip.</summary>
    private static bool Continues(string previous, string word) =>
        previous[^1] is '=' or '/' || word[0] is '=' or '/' || (char.IsAsciiDigit(previous[^1]) && FactorOf(word.Split('/', ',')[0]) > 0);

    private static long AmountOf(LimitKind kind, string text)
    {
        var form = kind switch
        {
            LimitKind.Bytes => "at least 1 per second, such as 500000, 1.5MB or 10Mi/s",
            LimitKind.Requests => "a whole number from 1 per second, such as 200, 3/s or 600/min",
            _ => "a whole number from 0",
        };
        return TryRead(text, isSize: kind == LimitKind.Bytes, isRate: kind is LimitKind.Requests or LimitKind.Bytes)
            ?? throw new FormatException($"{LimitRule.NameOf(kind)} must be {form}, not '{text}'");
    }

    private static long? TryRead(string text, bool isSize, bool isRate)
    {
        var parts = text.Split('/', count: 2);
        var seconds = parts.Length == 1 ? 1 : isRate ? SecondsOf(parts[1]) : 0;
        var unit = parts[0].TrimStart("0123456789._".ToCharArray());
        var factor = isSize || unit is "" or "k" or "K" or "M" ? FactorOf(unit) : 0;
        var digits = parts[0][..^unit.Length].Replace("_", "", StringComparison.Ordinal);
        var min = isRate ? 1 : 0;

        // Much of the world writes a thousand as 1.000.
        var isAmbiguous = unit.Length == 0 && digits.Contains('.', StringComparison.Ordinal) && digits.Split('.')[1].Length == 3;
        if (seconds > 0 && factor > 0 && !isAmbiguous
            && decimal.TryParse(digits, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
            && number <= AmountMax / factor)
        {
            var amount = number * factor / seconds;
            if (amount >= min && (isSize || decimal.IsInteger(amount)))
            {
                return (long)amount;
            }
        }

        return null;
    }

    /// <summary>Returns 0 for an unknown unit.</summary>
    private static long FactorOf(string unit) => unit.ToUpperInvariant() switch
    {
        "" or "B" => 1,
        "K" or "KB" => 1_000,
        "M" or "MB" => 1_000_000,
        "G" or "GB" => 1_000_000_000,
        "KI" or "KIB" => 1L << 10,
        "MI" or "MIB" => 1L << 20,
        "GI" or "GIB" => 1L << 30,
        _ => 0,
    };

    /// <summary>Returns 0 for an unknown unit.</summary>
    private static int SecondsOf(string unit) => unit.ToUpperInvariant() switch
    {
        "S" or "SEC" or "SECOND" => 1,
        "M" or "MIN" or "MINUTE" => 60,
        "H" or "HOUR" => 3600,
        _ => 0,
    };
}
