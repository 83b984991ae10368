using System.Security.Cryptography;
using System.Text;

namespace Netcd.Server.Admission;

/// <summary>The content of <c>--client-limits-file</c>. Immutable.</summary>
public sealed class LimitsFile
{
    /// <summary>Each request searches the rules in order.</summary>
    private const int RulesMax = 1000;

    /// <summary>Each has six series in the metrics.</summary>
    private const int PrefixesMax = 2000;

    private static readonly string[] Kinds = ["user", "certificate", "network"];

    private LimitsFile(IReadOnlyList<LimitRule> rules, IReadOnlyList<PrefixRule> prefixes, bool onlyLogs) =>
        (Rules, Prefixes, OnlyLogs) = (rules, prefixes, onlyLogs);

    /// <summary>Whether requests beyond a limit are served all the same.</summary>
    public bool OnlyLogs { get; }

    public int RuleCount => Rules.Count + Prefixes.Count;

    internal IReadOnlyList<LimitRule> Rules { get; }

    internal IReadOnlyList<PrefixRule> Prefixes { get; }

    /// <exception cref="FormatException">The message names the line and its fault.</exception>
    public static LimitsFile Parse(string text)
    {
        ArgumentNullException.ThrowIfNull(text);
        var (rules, number) = (new List<LimitRule>(), 0);
        var prefixes = new List<PrefixRule>();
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
                else if (words.Count > 0 && Is(words[0], "prefix"))
                {
                    Add(prefixes, PrefixRule.Parse(words[1..]) with { Line = number });
                }
                else if (words.Count > 0)
                {
                    var rule = RuleOf(words) with { Line = number };
                    rules.Add(rules.Exists(earlier => (earlier.Name, earlier.Written) == (rule.Name, rule.Written))
                        ? throw new FormatException($"{rule.Name} is listed twice")
                        : rules.Count == RulesMax ? throw new FormatException($"a file may have {RulesMax} rules")
                        : rule);
                }
            }
            catch (FormatException fault)
            {
                throw new FormatException($"line {number}: {fault.Message}", fault);
            }
        }

        return new LimitsFile(rules, prefixes, onlyLogs ?? false);
    }

    /// <summary>Returns each rule as it is understood, with its line.</summary>
    public IEnumerable<string> Describe() => Rules.Select(static rule => $"line {rule.Line}: {Describe(rule)}")
        .Concat(Prefixes.Select(static rule => $"line {rule.Line}: {rule.Describe()}"));

    /// <summary>Returns a text that tells files apart by their meaning. It has only 16 bits, so it confirms no guess of a name.</summary>
    public string ComputeFingerprint()
    {
        var lines = Rules.Select(Describe).Concat(Prefixes.Select(static rule => rule.Describe()).Order(StringComparer.Ordinal));
        var hash = SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines.Append($"{OnlyLogs}"))));
        return Convert.ToHexStringLower(hash, 0, sizeof(ushort));
    }

    /// <summary>Returns a warning for each line that probably limits nobody.</summary>
    /// <param name="hasCertificates">Whether clients are asked for certificates.</param>
    public IEnumerable<string> FindIdleRules(bool hasCertificates)
    {
        foreach (var (index, rule) in Rules.Index())
        {
            var doubt = Rules.Take(index).FirstOrDefault(earlier => earlier.Covers(rule)) is { } first
                ? $"never applies, because line {first.Line} matches first"
                : rule.Target == LimitTarget.Certificate && !hasCertificates
                    ? "never applies, because without --trusted-ca-file no client is asked for a certificate"
                    : LimitTargets.DoubtAbout(rule);
            if (doubt is not null)
            {
                yield return $"line {rule.Line}: {rule.Name} {doubt}";
            }
        }

        foreach (var rule in Prefixes)
        {
            if (rule.FindDoubt() is { } doubt)
            {
                yield return $"line {rule.Line}: prefix {rule.Name} {doubt}";
            }
        }
    }

    private static void Add(List<PrefixRule> prefixes, PrefixRule rule) => prefixes.Add(
        prefixes.Exists(earlier => earlier.Name == rule.Name) ? throw new FormatException($"prefix {rule.Name} is listed twice")
        : prefixes.Exists(earlier => (earlier.Label ?? earlier.Name) == (rule.Label ?? rule.Name))
            ? throw new FormatException($"two prefixes have the label {rule.Label ?? rule.Name}")
        : prefixes.Count == PrefixesMax ? throw new FormatException($"a file may have {PrefixesMax} prefixes")
        : rule);

    private static string Describe(LimitRule rule) => rule.Name + string.Concat(
        Enum.GetValues<LimitKind>().Where(kind => rule.LimitOf(kind) is not null)
            .Select(kind => $" {LimitRule.NameOf(kind)}={rule.LimitOf(kind)}").DefaultIfEmpty(" has no limits"));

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
        var kind = Array.Find(Kinds, kind => Is(words[0], kind))
            ?? throw new FormatException($"a line begins with user, certificate, network, prefix or mode, not '{words[0]}'");
        var nameEnd = 1;
        while (nameEnd < words.Count && !LimitAmounts.StartAt(words, nameEnd))
        {
            nameEnd++;
        }

        return nameEnd == 1
            ? throw new FormatException($"'{words[0]}' must be followed by its name")
            : LimitTargets.Parse(kind, words[1..nameEnd]) with { Limits = LimitAmounts.Parse(words[nameEnd..]) };
    }
}
