using System.Buffers;

namespace Netcd.Server.Admission;

/// <summary>A <c>prefix</c> line of the limits file. Immutable.</summary>
/// <param name="Prefix">The start of the keys; empty for all.</param>
/// <param name="Bytes">The quota of their size, with their history; null for none.</param>
/// <param name="Keys">The quota of their number; null for none.</param>
/// <param name="Label">Its name in the metrics; null for the default.</param>
internal sealed record PrefixRule(string Prefix, long? Bytes, long? Keys, string? Label)
{
    private const string Forms = "bytes=N, keys=N or label=NAME";

    private static readonly string[] Settings = ["bytes", "keys", "label"];

    private static readonly SearchValues<char> LabelLetters =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.");

    private static readonly SearchValues<char> Punctuation = SearchValues.Create("^$`'\\<>[]{}()\u2018\u2019\u201c\u201d");

    public int Line { get; init; }

    /// <summary>The prefix as it is shown.</summary>
    public string Name => Prefix.Length == 0 ? LimitRule.Everybody : Prefix;

    /// <summary>A colon or a dot at the end is a separator, as in <c>team:</c>, unless the key has slashes for that.</summary>
    private bool HasStrayPunctuation => Prefix.AsSpan().ContainsAny(Punctuation)
        || (Prefix.Contains('/', StringComparison.Ordinal) && Prefix is [.., ':' or '=' or '%' or '.'] or [.., '.', '+']);

    /// <param name="words">The words after <c>prefix</c>.</param>
    /// <exception cref="FormatException">They are no prefix with its limits.</exception>
    public static PrefixRule Parse(List<string> words)
    {
        var end = 0;
        while (end < words.Count && !LimitAmounts.StartAt(words, end, Settings))
        {
            end++;
        }

        var written = string.Join(' ', words[..end]);
        var prefix = LimitTargets.Unquote(written);
        if (end == 0 || (end > 1 && prefix == written))
        {
            throw new FormatException(end == 0
                ? "'prefix' must be followed by the start of the keys, or by * for all"
                : $"'{words[1]}' is not {Forms}; put a prefix with blanks in quotation marks");
        }

        var texts = LimitAmounts.Split(words[end..], Settings, Forms);
        return new PrefixRule(
            prefix.EndsWith('*') ? prefix[..^1] : prefix, // As in the permissions of v2.
            texts[0] is { } bytes ? LimitAmounts.TotalOf(Settings[0], bytes, isSize: true) : null,
            texts[1] is { } keys ? LimitAmounts.TotalOf(Settings[1], keys, isSize: false) : null,
            texts[2] is { } label && (label.Length == 0 || label.AsSpan().ContainsAnyExcept(LabelLetters))
                ? throw new FormatException($"a label has only letters, digits, '-', '_' and '.', not '{label}'")
                : texts[2]);
    }

    /// <summary>Returns why the prefix probably matches no key; null if it looks right.</summary>
    public string? FindDoubt() =>
        LimitTargets.DoubtAboutEncoding(Prefix) is { } doubt ? doubt
        : LimitTargets.HasInvisibleLetter(Prefix) ? "has an invisible character"
        : Prefix.AsSpan().ContainsAny('*', '?') ? "matches only keys that begin with exactly this, since a prefix has no wildcards"
        : Prefix.AsSpan().ContainsAny(",;|") ? "matches only keys that begin with exactly this; give each prefix a line of its own"
        : Array.Exists(Settings, setting => Prefix.Contains($"{setting}=", StringComparison.OrdinalIgnoreCase))
            ? "has a limit in its name; put a blank before the limit"
        : HasStrayPunctuation ? "matches only keys with this punctuation: a prefix is no pattern, and has no variables"
        : null;

    /// <summary>Returns the rule as it is understood.</summary>
    public string Describe() => $"prefix {Name}"
        + (Bytes is null ? "" : $" bytes={Bytes}") + (Keys is null ? "" : $" keys={Keys}") + (Label is null ? "" : $" label={Label}")
        + (Bytes is null && Keys is null ? " is only measured" : "");
}
