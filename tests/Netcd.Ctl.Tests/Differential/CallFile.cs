using System.Text;

namespace Netcd.Ctl.Tests.Differential;

/// <summary>
/// A file of etcdctl calls, one per line: the arguments in shell syntax, optionally followed by <c>&lt;&lt;&lt; 'text'</c> for stdin.
/// </summary>
/// <remarks>
/// <c>#</c> starts a comment. <c>differs: why</c> before a call marks an intentional difference in netcdctl. In a call, <c>{url}</c>
/// stands for the endpoint and <c>{id1}</c> for the member's ID. <see cref="ServerSetup"/> defines the other placeholders.
/// </remarks>
/// <param name="Stage">The server setup, from a <c>stage: name</c> line. Empty for a single server.</param>
/// <param name="Calls">The calls, in order.</param>
internal sealed record CallFile(string Stage, IReadOnlyList<CallFile.Call> Calls)
{
    private static string Folder { get; } = Path.Combine(AppContext.BaseDirectory, "Differential", "Calls");

    public static IEnumerable<string> Names =>
        Directory.GetFiles(Folder, "*.txt").Select(file => Path.GetFileName(file)).Order(StringComparer.Ordinal);

    public static CallFile Load(string name)
    {
        var (stage, calls, difference) = ("", new List<Call>(), default(string));
        foreach (var line in File.ReadLines(Path.Combine(Folder, name)).Where(line => line.Length > 0 && line[0] != '#'))
        {
            if (line.StartsWith("differs: ", StringComparison.Ordinal))
            {
                difference = line["differs: ".Length..];
                continue;
            }

            if (line.StartsWith("stage: ", StringComparison.Ordinal))
            {
                stage = line["stage: ".Length..];
                continue;
            }

            var words = SplitWords(line).ToList();
            var input = words.Count > 1 && words[^2] == "<<<" ? words[^1] : "";
            calls.Add(new Call(line, input.Length > 0 ? words[..^2] : words, input, difference));
            difference = null;
        }

        return new CallFile(stage, calls);
    }

    public static IEnumerable<string> SplitWords(string line)
    {
        var (word, quote, inWord) = (new StringBuilder(), '\0', false);
        foreach (var character in line)
        {
            if (quote == '\0' && (character is '\'' or '"'))
            {
                (quote, inWord) = (character, true);
            }
            else if (quote != '\0' && character == quote)
            {
                quote = '\0';
            }
            else if (character == ' ' && quote == '\0')
            {
                if (inWord)
                {
                    yield return Unescape(word);
                }

                (word, inWord) = (new StringBuilder(), false);
            }
            else
            {
                word.Append(character);
                inWord = true;
            }
        }

        if (inWord)
        {
            yield return Unescape(word);
        }
    }

    private static string Unescape(StringBuilder word) => word.Replace("\\n", "\n").Replace("\\t", "\t").ToString();

    /// <summary>One call, and the reason why the two programs' results differ, or null if they must match.</summary>
    internal sealed record Call(string Line, IReadOnlyList<string> Arguments, string Input, string? Difference);
}
