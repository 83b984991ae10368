using System.Text.RegularExpressions;

namespace Netcd.Architecture.Tests;

/// <summary>The alert rules, the runbooks and <c>doctor</c> name the same sections.</summary>
public sealed partial class RunbookTests
{
    private static readonly string[] Rules = [.. Read("packaging/monitoring/netcd.rules.yml").Split("- alert: ").Skip(1)];
    private static readonly string[] Sections = [.. Read("docs/runbooks.md").Split("\n## ").Skip(1)];

    [Fact]
    public void Each_rule_has_one_section_and_each_section_a_rule() =>
        Assert.Equal(Rules.Select(NameOf).Order(StringComparer.Ordinal), Sections.Select(NameOf).Order(StringComparer.Ordinal));

    [Fact]
    public void Each_rule_links_to_its_section() => Assert.All(Rules, rule => Assert.Contains(
        $"runbook_url: '{{{{ $externalURL }}}}/user/runbooks.md#{NameOf(rule).ToLowerInvariant()}'\n", rule, StringComparison.Ordinal));

    [Fact]
    public void Each_section_has_a_command_that_confirms_the_alert() =>
        Assert.All(Sections, section => Assert.Contains("\n```sh alert\n", section, StringComparison.Ordinal));

    [Fact]
    public void Doctor_names_only_sections_that_exist()
    {
        var named = EnumMember().Matches(Read("src/Netcd.Ctl/Tools/Findings/Alert.cs")).Select(member => member.Groups[1].Value).ToArray();

        Assert.NotEmpty(named);
        Assert.Empty(named.Except(Sections.Select(NameOf)));
    }

    private static string Read(string path) => File.ReadAllText(Path.Combine(Repository.Root, path)).ReplaceLineEndings("\n");

    private static string NameOf(string part) => part.Split('\n')[0];

    [GeneratedRegex(@"^ +(\w+)", RegexOptions.Multiline)]
    private static partial Regex EnumMember();
}
