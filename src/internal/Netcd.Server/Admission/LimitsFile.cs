using System.Globalization;
using System.Net;
using System.Text;

namespace Netcd.Server.Admission;

/// <summary>The content of <c>--client-limits-file</c>. Immutable.</summary>
public sealed class LimitsFile
{
    /// <summary>Each request searches the rules in order.</summary>
    private const int RulesMax = 1000;

    private static readonly (string Suffix, long Factor)[] ByteUnits =
        [("KiB", 1L << 10), ("MiB", 1L << 20), ("GiB", 1L << 30), ("KB", 1_000), ("MB", 1_000_000), ("GB", 1_000_000_000)];

    private LimitsFile(IReadOnlyList<LimitRule> rules, bool onlyLogs) => (Rules, OnlyLogs) = (rules, onlyLogs);

    /// <summary>Whether requests beyond a limit are served all the same.</summary>
    public bool OnlyLogs { get; }

    public int RuleCount => Rules.Count;

    internal IReadOnlyList<LimitRule> Rules { get; }

    /// <exception cref="FormatException">The message names the line and its fault.</exception>
    public static LimitsFile Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var (rules, number) = (new List<LimitRule>(), 0);
        bool? onlyLogs = null;
        foreach (var line in text.TrimStart('\uFEFF').ReplaceLineEndings("\n").Split('\n'))
        {
            number++;
            try
            {
                var words = WordsOf(line);
                if (words is [var first, ..] && Is(first, "mode"))
                {
                    onlyLogs = onlyLogs is not null ? throw new FormatException("the mode is set twice")
                        : words is [_, var mode] && (Is(mode, "log") || Is(mode, "enforce")) ? Is(mode, "log")
                        : throw new FormatException("write 'mode log' or 'mode enforce'");
                }
                else if (words.Count > 0)
                {
                    var rule = RuleOf(words);
                    rules.Add(rules.Exists(earlier => earlier.Name == rule.Name) ? throw new FormatException($"{rule.Name} is listed twice")
                        : rules.Count == RulesMax ? throw new FormatException($"a file may have {RulesMax} rules")
                        : rule);
                }
            }
            catch (FormatException fault)
            {
                throw new FormatException($"line {number}: {fault.Message}", fault);
            }
        }

        return new LimitsFile(rules, onlyLogs ?? false);
    }

    private static bool Is(string word, string keyword) => word.Equals(keyword, StringComparison.OrdinalIgnoreCase);

    private static List<string> WordsOf(string line)
    {
        var (words, word, isQuoted) = (new List<string>(), new StringBuilder(), false);
        foreach (var letter in line + " ")
        {
            if (letter == '"')
            {
                isQuoted = !isQuoted;
            }
            else if (!isQuoted && letter == '#' && word.Length == 0)
            {
                break;
            }
            else if (isQuoted || !char.IsWhiteSpace(letter))
            {
                word.Append(letter);
            }
            else if (word.Length > 0)
            {
                words.Add(word.ToString());
                word.Clear();
            }
        }

        return isQuoted ? throw new FormatException("a quotation mark is not closed") : words;
    }

    private static LimitRule RuleOf(List<string> words)
    {
        var kind = words[0];
        if (!Is(kind, "user") && !Is(kind, "certificate") && !Is(kind, "network"))
        {
            throw new FormatException($"a line begins with user, certificate, network or mode, not '{kind}'");
        }

        if (words is not [_, var name, ..] || LimitKindOf(name) is not null)
        {
            throw new FormatException($"'{kind}' must be followed by its name");
        }

        var limits = LimitsOf(words.Skip(2));
        return Is(kind, "user") ? new($"user {name}", limits) { User = name }
            : Is(kind, "certificate") ? new($"certificate {name}", limits) { Certificate = name }
            : new($"network {NetworkOf(name)}", limits) { Network = NetworkOf(name) };
    }

    private static LimitKind? LimitKindOf(string word) => Enum.GetValues<LimitKind>().Cast<LimitKind?>().FirstOrDefault(
        kind => word.StartsWith($"{LimitRule.NameOf(kind.GetValueOrDefault())}=", StringComparison.OrdinalIgnoreCase));

    private static long?[] LimitsOf(IEnumerable<string> words)
    {
        var limits = new long?[Enum.GetValues<LimitKind>().Length];
        foreach (var word in words)
        {
            var kind = LimitKindOf(word) ?? throw new FormatException($"'{word}' is not requests=N, bytes=N, watches=N or leases=N");
            limits[(int)kind] = limits[(int)kind] is null
                ? NumberOf(kind, word[(LimitRule.NameOf(kind).Length + 1)..])
                : throw new FormatException($"{LimitRule.NameOf(kind)} is set twice");
        }

        return limits;
    }

    private static long NumberOf(LimitKind kind, string text)
    {
        var (suffix, factor) = ByteUnits.FirstOrDefault(
            unit => kind == LimitKind.Bytes && text.EndsWith(unit.Suffix, StringComparison.OrdinalIgnoreCase), ("", 1));
        var min = kind is LimitKind.Requests or LimitKind.Bytes ? 1 : 0;
        return int.TryParse(text[..^suffix.Length], NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number >= min
            ? number * factor
            : throw new FormatException($"{LimitRule.NameOf(kind)} must be a whole number from {min} to {int.MaxValue}"
                + $"{(kind == LimitKind.Bytes ? ", optionally with a unit such as KB or MiB" : "")}, not '{text}'");
    }

    private static IPNetwork NetworkOf(string text)
    {
        // .NET would also read "10.1" as an address.
        var isIPv6 = text.Contains(':', StringComparison.Ordinal);
        var whole = text.Contains('/', StringComparison.Ordinal) ? text : isIPv6 ? $"{text}/128" : $"{text}/32";
        return (isIPv6 || text.AsSpan().Count('.') == 3) && IPNetwork.TryParse(whole, out var network)
            ? network
            : throw new FormatException($"'{text}' is neither an address nor a network such as 10.0.0.0/8");
    }
}
