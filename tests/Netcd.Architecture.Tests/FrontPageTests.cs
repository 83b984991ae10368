using System.Text.RegularExpressions;

namespace Netcd.Architecture.Tests;

/// <summary>Checks the manual's front page, from whose lines the site's sidebar and the packages' README are made.</summary>
public sealed partial class FrontPageTests
{
    private static readonly string Manual = Path.Combine(Repository.Root, "docs");

    [Fact]
    public void The_front_page_has_one_line_for_each_page_and_each_folder_of_pages()
    {
        var pages = Directory.EnumerateFiles(Manual, "*.md").Select(page => Path.GetFileName(page)).Where(page => page != "README.md");
        var folders =
            from folder in Directory.EnumerateDirectories(Manual)
            where Directory.EnumerateFiles(folder, "*.md").Any()
            select $"{Path.GetFileName(folder)}/";
        var listed =
            from line in Line().Matches(File.ReadAllText(Path.Combine(Manual, "README.md")))
            let target = line.Groups[1].Value
            where !target.StartsWith("../", StringComparison.Ordinal)
            select target;

        Assert.Equal(pages.Concat(folders).Order(StringComparer.Ordinal), listed.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void The_index_of_the_decisions_has_each_with_its_title()
    {
        var folder = Path.Combine(Manual, "decisions");
        var records = Directory.EnumerateFiles(folder, "0*.md")
            .Select(static record => $"- [{File.ReadLines(record).First()[2..]}]({Path.GetFileName(record)})");
        var listed = File.ReadLines(Path.Combine(folder, "README.md")).Where(static line => line.StartsWith('-'));

        Assert.Equal(records.Order(StringComparer.Ordinal), listed.Order(StringComparer.Ordinal));
    }

    [GeneratedRegex(@"^- \[[^]]+\]\(([^)]+)\): .+$", RegexOptions.Multiline)]
    private static partial Regex Line();
}
