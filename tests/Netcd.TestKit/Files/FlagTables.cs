using System.Text.RegularExpressions;

namespace Netcd.TestKit.Files;

/// <summary>The generated tables of <c>docs/configuration.md</c>. Each follows an HTML comment such as "Flags: Member".</summary>
public static partial class FlagTables
{
    public static string PagePath { get; } = Path.Combine(SourceTree.Root, "docs", "configuration.md");

    /// <summary>Returns the page as it should be. With <c>NETCD_REWRITE=1</c>, also saves it.</summary>
    /// <param name="tables">The text of each table, by the name in its comment.</param>
    public static string Generate(params IEnumerable<(string Name, string Table)> tables)
    {
        var page = File.ReadAllText(PagePath);
        foreach (var (name, table) in tables)
        {
            var old = Table().Matches(page).SingleOrDefault(match => match.Groups["name"].Value == name)?.Groups["rows"]
                ?? throw new InvalidOperationException($"{PagePath} lacks the line <!-- Flags: {name} -->, with an empty line after it.");
            page = page[..old.Index] + table + page[(old.Index + old.Length)..];
        }

        if (Environment.GetEnvironmentVariable("NETCD_REWRITE") == "1")
        {
            File.WriteAllText(PagePath, page);
        }

        return page;
    }

    /// <summary>Formats the rows of a table of flags, whose cells are Markdown.</summary>
    public static string Format(IEnumerable<(string Flag, string Default, string Meaning)> rows) =>
        "| Flag | Default | Meaning |\n| --- | --- | --- |\n" + string.Concat(
            rows.Select(static row => $"| {row.Flag} |{(row.Default.Length > 0 ? $" `{row.Default}`" : "")} | {row.Meaning} |\n"));

    /// <summary>Marks as code the flags in a help text, and the words that Markdown would change.</summary>
    public static string ToMarkdown(string help) => Code().Replace(help, "`$0`");

    [GeneratedRegex(@"<!-- Flags: (?<name>.+) -->\n\n(?<rows>(?:\|.*\n)*)")]
    private static partial Regex Table();

    [GeneratedRegex(@"--[a-z][\w=-]*|[^\s(']*[_<*](?:[^\s)]*[^\s).,;'])?")]
    private static partial Regex Code();
}
