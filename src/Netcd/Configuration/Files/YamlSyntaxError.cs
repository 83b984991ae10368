using YamlDotNet.Core;

namespace Netcd.Configuration.Files;

/// <summary>A YAML syntax error.</summary>
/// <param name="Line">The 1-based line number.</param>
/// <param name="Text">The cause, with advice.</param>
internal sealed record YamlSyntaxError(long Line, string Text)
{
    /// <param name="failure">The parser's exception, which spans from the start of the construct to where parsing failed.</param>
    /// <param name="text">The whole file.</param>
    public static YamlSyntaxError From(YamlException failure, string text)
    {
        var lines = text.Split('\n');
        var isTabError = failure.Message.Contains("tab", StringComparison.Ordinal); // A tab error points to the section's first line.
        var last = isTabError ? lines.Length : Math.Min(failure.End.Line + 1, lines.Length);
        for (var near = Math.Max(1, failure.Start.Line); near <= last; near++)
        {
            if (FindKnownCause(lines[near - 1]) is { } cause)
            {
                return new(near, cause);
            }
        }

        // Report an unclosed quote where it opens, and a broken section where it breaks.
        var isScalarError = failure.Message.Contains("scalar", StringComparison.Ordinal);
        var line = Math.Clamp(isScalarError ? failure.Start.Line : failure.End.Line, 1, lines.Length);
        return new(line, $"not YAML: {ToClause(failure.Message)} (check the indentation and the quotes)");
    }

    private static string? FindKnownCause(string line) =>
        line.TakeWhile(char.IsWhiteSpace).Contains('\t') ? "a tab in the indentation (YAML allows only spaces)"
        : line.Contains("{{", StringComparison.Ordinal) ? "a template (render it first with the tool it was written for)"
        : line.TrimEnd().EndsWith(" *", StringComparison.Ordinal) ? "a * without quotes (write '*')"
        : line.StartsWith("ETCD_", StringComparison.Ordinal) || line.StartsWith("export ", StringComparison.Ordinal)
            ? "a variable, not YAML (write name: value, or load the file with EnvironmentFile= of systemd)"
        : null;

    private static string ToClause(string message) => char.ToLowerInvariant(message[0]) + message[1..].TrimEnd('.');
}
