using System.Text.RegularExpressions;

namespace Netcd.Architecture.Tests;

/// <summary>Checks that the links in the Markdown pages point to existing files and headings.</summary>
public sealed partial class LinkTests
{
    private static readonly string[] Folders = ["bench", "docs", "eng/checks", "samples", "src", "tests"];

    [Fact]
    public void No_link_between_pages_is_broken() =>
        Assert.Empty(
            from page in Pages()
            from link in Link().Matches(File.ReadAllText(page))
            let target = link.Groups[1].Value.Split('#')
            let file = target[0] == "" ? page : Path.GetFullPath(target[0], Path.GetDirectoryName(page)!)
            where !(File.Exists(file) || Directory.Exists(file)) || (target.Length > 1 && !Headings(file).Contains(target[1]))
            select $"{Path.GetRelativePath(Repository.Root, page)}: {link.Groups[1].Value}");

    private static IEnumerable<string> Pages() =>
        Directory.EnumerateFiles(Repository.Root, "*.md")
            .Concat(
                from folder in Folders
                from page in Directory.EnumerateFiles(Path.Combine(Repository.Root, folder), "*.md", SearchOption.AllDirectories)
                where !Repository.IsBuildOutput(page)
                select page);

    /// <summary>Returns GitHub's anchors for a file's headings: lower case, without punctuation, with hyphens for spaces.</summary>
    private static IEnumerable<string> Headings(string file) =>
        Heading().Matches(File.ReadAllText(file))
            .Select(heading => NonAnchorCharacter().Replace(heading.Groups[1].Value.ToLowerInvariant(), "").Replace(' ', '-'));

    [GeneratedRegex(@"\]\((?![a-z]+:)([^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex("^#+ (.+)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex NonAnchorCharacter();
}
