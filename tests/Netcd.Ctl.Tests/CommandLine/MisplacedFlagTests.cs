using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.CommandLine;

/// <summary>Tests flags in positions where etcdctl does not parse them as flags.</summary>
public sealed class MisplacedFlagTests
{
    private static readonly string DeadEndpoint = $"http://127.0.0.1:{FreePorts.Take()}";

    [Fact]
    public async Task A_flag_parsed_as_an_argument_gets_a_hint()
    {
        string[] call = ["--endpoints", DeadEndpoint, "watch", "--recursive", "/a", "--forever"];

        Assert.StartsWith(
            "--forever is treated as an argument, as in etcdctl, since /a is between flags. Write all flags before it.\n",
            (await Netcdctl.RunAsync("netcdctl", call, input: "")).Errors, StringComparison.Ordinal);
        Assert.StartsWith("Error:  client: ", (await Netcdctl.RunAsync("etcdctl", call, input: "")).Errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("watch", "/a", "--recursive", "--forever")]
    [InlineData("watch", "--recursive", "--forever", "/a")]
    [InlineData("set", "--", "/a", "--ttl")]
    public async Task Correctly_placed_flags_get_no_hint(params string[] command) => Assert.StartsWith(
        "Error:  client: ", (await Netcdctl.RunAsync("netcdctl", ["--endpoints", DeadEndpoint, .. command], input: "")).Errors,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("flag provided but not defined: -endpoints. Write it", "get", "--endpoints", "http://127.0.0.1:1", "/a")]
    [InlineData("--endpoints is treated as an argument, as in etcdctl. Write it", "get", "/a", "--endpoints", "http://127.0.0.1:1")]
    public async Task A_global_flag_after_an_etcdctl_command_gets_a_hint(string prefix, params string[] command) => Assert.StartsWith(
        $"{prefix} before the command: netcdctl --endpoints ... get ...\n",
        (await Netcdctl.RunAsync("netcdctl", ["--api", "2", "--endpoint", DeadEndpoint, .. command], input: "")).Errors,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("doctor", "--endpoints", "URL")]
    [InlineData("export", "/a", "--endpoints", "URL", "--yaml")]
    [InlineData("export", "--yaml", "/a", "--endpoints", "URL")]
    public async Task Commands_unique_to_netcdctl_accept_global_flags_anywhere(params string[] command)
    {
        var result = await Netcdctl.RunAsync("netcdctl", command.Select(word => word == "URL" ? DeadEndpoint : word), input: "");

        Assert.Contains(new Uri(DeadEndpoint).Authority, result.Output + result.Errors, StringComparison.Ordinal);
    }
}
