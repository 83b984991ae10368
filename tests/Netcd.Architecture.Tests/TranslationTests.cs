using System.Text.RegularExpressions;

namespace Netcd.Architecture.Tests;

/// <summary>Checks that the translated README has the same commands, links and numbers as the English one, in the same order.</summary>
public sealed partial class TranslationTests
{
    private static readonly string English = File.ReadAllText(Path.Combine(Repository.Root, "README.md"));
    private static readonly string Chinese = File.ReadAllText(Path.Combine(Repository.Root, "README.zh-CN.md"));

    [Fact]
    public void The_translation_has_the_same_commands() => AssertSame(ShellBlock());

    [Fact]
    public void The_translation_has_the_same_links() => AssertSame(Link());

    [Fact]
    public void The_translation_has_the_same_numbers_and_versions() =>
        AssertSame(DottedNumber());

    private static void AssertSame(Regex part)
    {
        var expected = Parts(English, part);
        Assert.NotEmpty(expected);
        Assert.Equal(expected, Parts(Chinese, part));
    }

    private static string[] Parts(string page, Regex part) =>
        [.. part.Matches(page).Select(match => match.Groups[1].Value).Where(
            found => !found.StartsWith("README", StringComparison.Ordinal) && !found.StartsWith('#'))];

    [GeneratedRegex("^```sh\n(.*?)^```", RegexOptions.Singleline | RegexOptions.Multiline)]
    private static partial Regex ShellBlock();

    [GeneratedRegex(@"\]\(([^)]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"(\d+\.\d+(?:\.\d+)?)")]
    private static partial Regex DottedNumber();
}
