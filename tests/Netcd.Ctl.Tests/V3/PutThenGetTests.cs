using Netcd.Ctl.Output;
using Netcd.Ctl.Tests.Differential;
using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.V3;

/// <summary>Tests that <c>get</c> finds what <c>put</c> has written, and that scripts for v2 notice nothing.</summary>
[Trait("Tier", "Integration")]
public sealed class PutThenGetTests : IDisposable
{
    private const int NotFound = 4;

    private static readonly ServerProgram Server = ServerProgram.Netcd(typeof(PutThenGetTests).Assembly);

    private readonly TemporaryDirectory _directory = new();
    private ServerProcess? _server;

    public void Dispose()
    {
        _server?.Dispose();
        _directory.Dispose();
    }

    [Theory]
    [InlineData("netcd")]
    [InlineData("etcd")]
    public async Task Without_v2_the_reads_use_v3_but_a_miss_fails_and_no_change_moves(string program)
    {
        await StartAsync(program == "etcd" ? ServerProgram.Etcd : Server, "--enable-v2=false");

        var found = await RunAsync("get colour");

        Assert.Equal((0, "colour\nblue\n"), (found.ExitCode, found.Output));
        Assert.StartsWith("Note: This command uses the v3 API, because the endpoint serves no v2.", found.Errors, StringComparison.Ordinal);
        Assert.Contains(", started, ", (await RunAsync("member list")).Output, StringComparison.Ordinal);
        Assert.Equal(0, (await RunAsync("endpoint health")).ExitCode);
        foreach (var line in (string[])["get size", "get colour --quorum", "get colour z"])
        {
            Assert.Equal((line, NotFound), (line, (await RunAsync(line)).ExitCode));
        }

        Assert.Equal(NotFound, (await RunAsync("get colour", api: "2")).ExitCode);
        Assert.NotEqual(0, (await RunAsync("role add reader")).ExitCode);
    }

    [Fact]
    public async Task Beside_an_empty_v2_only_a_terminal_gets_the_key_of_v3()
    {
        await StartAsync(Server);

        Assert.Equal("colour\nblue\n", (await RunAsync("get colour", isTerminal: true)).Output);
        Assert.Equal(NotFound, (await RunAsync("get colour")).ExitCode);
        Assert.Equal(NotFound, (await RunAsync("get size", isTerminal: true)).ExitCode);
        await RunAsync("set other key");
        Assert.Equal(NotFound, (await RunAsync("get colour", isTerminal: true)).ExitCode);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_watch_of_an_empty_v2_says_so_on_a_terminal(bool isTerminal)
    {
        await StartAsync(Server);
        await RunAsync("set size large");
        await RunAsync("rm size");

        var watched = await RunAsync("watch size --after-index 1", isTerminal: isTerminal);

        Assert.Equal("large\n", watched.Output);
        Assert.Equal(isTerminal, watched.Errors.Contains("uses the v2 API, which has no keys", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("", "2", true)]
    [InlineData(" --api 2", "2", false)]
    [InlineData(" --api v2", "2", false)]
    [InlineData(" --api v3", "3", false)]
    public async Task An_import_says_when_it_writes_v2_despite_the_variable(string flag, string written, bool isNoted)
    {
        await StartAsync(Server);
        await File.WriteAllTextAsync(_directory.Child("keys.json"), """{"size":"large"}""");

        var imported = await RunAsync($"import{flag} {_directory.Child("keys.json")} /app", api: "3");

        Assert.Equal(isNoted, imported.Errors.Contains("writes v2 keys despite ETCDCTL_API=3", StringComparison.Ordinal));
        Assert.EndsWith("large\n", (await RunAsync("get /app/size", api: written)).Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("netcdctl", "help get", true)]
    [InlineData("netcdctl", "member list --help", true)]
    [InlineData("netcdctl", "help set", false)]
    [InlineData("etcdctl", "help get", false)]
    public async Task The_help_of_a_command_that_both_APIs_have_points_to_v3(string name, string line, bool points)
    {
        var help = await Netcdctl.RunAsync(name, line.Split(' '), input: "");

        Assert.Equal(points, help.Output.Contains("ETCDCTL_API=3 netcdctl help ", StringComparison.Ordinal));
    }

    private async Task StartAsync(ServerProgram program, params string[] flags)
    {
        _server = await ServerProcess.StartAsync(program, new ServerOptions { DataDir = _directory.Child("data"), Extra = flags });
        Assert.Equal("OK\n", (await RunAsync("put colour blue")).Output);
    }

    private async Task<CtlResult> RunAsync(string line, string api = "", bool isTerminal = false)
    {
        using var output = new StringWriter { NewLine = "\n" };
        using var errors = new StringWriter { NewLine = "\n" };
        using var console = new Terminal(Stream.Null, output, errors) { IsOutputTerminal = isTerminal };
        var exitCode = await Program.RunAsync(
            "netcdctl", ["--endpoints", _server!.Options.ClientUrl, .. Netcdctl.TimeoutFlags, .. line.Split(' ')], console,
            new Dictionary<string, string> { ["ETCDCTL_API"] = api });
        return new CtlResult(exitCode, output.ToString(), errors.ToString());
    }
}
