using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;

namespace Netcd.Ctl.Tests.CommandLine;

public sealed class CommandMapTests
{
    public static TheoryData<string> OwnCommands => [.. Declared.Own.Keys];

    [Fact]
    public void Every_command_is_in_exactly_one_group() =>
        Assert.Equal(
            Declared.V2Table.Subcommands.Concat(Declared.V3Table.Subcommands).Select(command => command.Name).Distinct().Order(),
            CommandMap.Groups.SelectMany(group => group.Rows).Select(row => row.Name).Order());

    [Theory, MemberData(nameof(OwnCommands))]
    public async Task A_command_of_our_own_has_an_example_that_parses(string path)
    {
        var examples = CommandMap.ExamplesOf($"netcdctl {path}").ToArray();

        Assert.NotEmpty(examples);
        foreach (var example in examples)
        {
            var global = new ParsedFlags([.. GlobalFlags.All, .. GlobalFlags.Extra]);
            var (found, values, _) = OwnLine.Parse(Declared.V2Table, example.Split(' ')[1..], global, static _ => Declared.V2Table);
            Assert.True(values.Has("namespace") || values.Arguments.Count >= found.Command.Arguments.Count('<'), example);
            Assert.All(
                found.Command.Flags.Where(flag => flag.Choices.Count > 0 && values.IsGiven(flag.Name)),
                flag => Assert.Contains(values.Text(flag.Name), flag.Choices));
            Assert.Contains(example, await HelpAsync("netcdctl", api: "", $"{path} --help"), StringComparison.Ordinal);
            Assert.DoesNotContain("EXAMPLE", await HelpAsync("etcdctl", api: "2", $"{path} --help"), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("", "--help")]
    [InlineData("", "help")]
    [InlineData("2", "-h")]
    [InlineData("3", "help")]
    [InlineData("3", "--help")]
    public async Task The_first_screen_is_short_and_has_what_people_come_for(string api, string line)
    {
        var help = await HelpAsync("netcdctl", api, line);

        Assert.InRange(help.Count('\n'), 1, 60);
        Assert.All(
            ["   put ", "KUBERNETES", "continuous backup", "--user ", "--cacert ", "--api ", "help all", "help --api 2"],
            word => Assert.Contains(word, help, StringComparison.Ordinal));
        Assert.All(["DEPRECATED", "   setdir ", "--total-timeout"], word => Assert.DoesNotContain(word, help, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", "help all")]
    [InlineData("3", "help all")]
    [InlineData("", "help --api 3")]
    public async Task All_commands_and_options_are_one_step_away(string api, string line)
    {
        var help = await HelpAsync("netcdctl", api, line);

        Assert.All(CommandMap.Groups.SelectMany(group => group.Rows), row => Assert.Contains($"\n   {row.Name} ", help));
        Assert.All(CommandMap.Examples, example => Assert.Contains($"$ netcdctl {example}\n", help));
        Assert.All(V3GlobalFlags.All, flag => Assert.Contains($"   --{flag.Name}", help));
    }

    [Fact]
    public async Task So_are_those_of_v2() => Assert.Matches(
        "(?s)   get .*   setdir .*--total-timeout", await HelpAsync("netcdctl", api: "", "help --api 2"));

    [Theory]
    [InlineData("", "A simple command line client for etcd3.")]
    [InlineData("2", "A simple command line client for etcd.")]
    [InlineData("3", "A simple command line client for etcd3.")]
    public async Task The_name_etcdctl_shows_the_help_of_that_tool(string api, string usage)
    {
        var help = await HelpAsync("etcdctl", api, "--help");

        Assert.Contains($"etcdctl - {usage}", help);
        Assert.DoesNotContain("netcdctl", help);
    }

    [Theory]
    [InlineData("", "3.5")]
    [InlineData("3", "3.5")]
    [InlineData("2", "2")]
    public async Task The_version_flag_names_the_default_API(string api, string expected) =>
        Assert.EndsWith($"API version: {expected}\n", await HelpAsync("netcdctl", api, "--version"), StringComparison.Ordinal);

    private static async Task<string> HelpAsync(string name, string api, string line)
    {
        var result = await Netcdctl.RunAsync(name, line.Split(' '), input: "", new Dictionary<string, string> { ["ETCDCTL_API"] = api });
        Assert.Equal(0, result.ExitCode);
        return result.Output;
    }
}
