using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Dispatch;
using Netcd.Ctl.Output;
using Netcd.Ctl.V3;

namespace Netcd.Ctl.Tests.CommandLine;

public sealed class CommandMapTests
{
    private static readonly Command[] V2 = Program.V2Commands("netcdctl");
    private static readonly Command V3 = V3Commands.Etcdctl("netcdctl", () => new Command("netcdctl", ""));

    public static TheoryData<string> OwnCommands =>
    [
        .. V2.Where(command => !command.IsEtcdctlCommand).SelectMany(command => command.Subcommands.Count == 0
            ? [command.Name]
            : command.Subcommands.Select(inner => $"{command.Name} {inner.Name}")),
    ];

    [Fact]
    public void Every_command_is_in_exactly_one_group() =>
        Assert.Equal(
            V2.Concat(V3.Subcommands).Select(command => command.Name).Distinct().Order(),
            CommandMap.Groups.SelectMany(group => group.Rows).Select(row => row.Name).Order());

    [Theory, MemberData(nameof(OwnCommands))]
    public async Task A_command_of_our_own_has_an_example_that_parses(string path)
    {
        var examples = CommandMap.ExamplesOf($"netcdctl {path}").ToArray();

        Assert.NotEmpty(examples);
        foreach (var example in examples)
        {
            using var output = new StringWriter();
            using var console = new Terminal(Stream.Null, output, output);
            var tool = new CommandLineTool("netcdctl", version: "", [.. V2.Select(WithoutEffect)], GlobalFlags.All, GlobalFlags.Extra);
            await tool.RunAsync(example.Split(' ')[1..], console, new Dictionary<string, string>());
            Assert.Equal("parsed", output.ToString());
            Assert.Contains(example, await HelpAsync("netcdctl", api: "", path.Split(' ')), StringComparison.Ordinal);
            Assert.DoesNotContain("EXAMPLE", await HelpAsync("etcdctl", api: "2", path.Split(' ')), StringComparison.Ordinal);
        }
    }

    [Theory]
    [InlineData("", "--total-timeout", "A simple command line client for etcd3.")]
    [InlineData("2", "--total-timeout", "A simple command line client for etcd.")]
    [InlineData("3", "--command-timeout", "A simple command line client for etcd3.")]
    public async Task Only_netcdctl_shows_the_map_and_then_the_flags_of_the_chosen_API(string api, string flag, string etcdctlUsage)
    {
        var help = await HelpAsync("netcdctl", api, []);
        var etcdctl = await HelpAsync("etcdctl", api, []);

        Assert.All(CommandMap.Groups.SelectMany(group => group.Rows), row => Assert.Contains($"\n   {row.Name} ", help));
        Assert.All(CommandMap.Examples, example => Assert.Contains($"$ netcdctl {example}\n", help));
        Assert.Contains(flag, help);
        Assert.Contains($"etcdctl - {etcdctlUsage}", etcdctl);
        Assert.DoesNotContain("netcdctl", etcdctl);
    }

    private static async Task<string> HelpAsync(string name, string api, string[] words)
    {
        var variables = new Dictionary<string, string> { ["ETCDCTL_API"] = api };
        var result = await Netcdctl.RunAsync(name, [.. words, "--help"], input: "", variables);
        Assert.Equal(0, result.ExitCode);
        return result.Output;
    }

    private static Command WithoutEffect(Command command) => command with
    {
        Subcommands = [.. command.Subcommands.Select(WithoutEffect)],
        Run = call =>
        {
            Assert.True(call.Arguments.Count >= command.Arguments.Count('<'), $"The example lacks {command.Arguments}.");
            Assert.All(
                command.Flags.Where(flag => flag.Choices.Count > 0 && call.Flags.IsGiven(flag.Name)),
                flag => Assert.Contains(call.Flags.Text(flag.Name), flag.Choices));
            call.Console.Output.Write("parsed");
            return Task.FromResult(0);
        },
    };
}
