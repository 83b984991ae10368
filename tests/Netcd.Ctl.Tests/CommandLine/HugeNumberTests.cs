using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.CommandLine;

/// <summary>Tests that durations beyond the range of system timers and dates are treated as very long ones.</summary>
public sealed class HugeNumberTests
{
    private static readonly string DeadEndpoint = $"http://127.0.0.1:{FreePorts.Take()}";

    [Theory]
    [InlineData("--timeout", "9999h", "get", "/a")]
    [InlineData("--total-timeout", "9999h", "get", "/a")]
    [InlineData("set", "--ttl", "9223372036854775807", "/a", "b")]
    public async Task Huge_durations_are_accepted(params string[] command) => Assert.StartsWith(
        "Error:  client: etcd cluster is unavailable or misconfigured; error #0: dial tcp",
        (await Netcdctl.RunAsync("netcdctl", ["--api=2", "--endpoints", DeadEndpoint, .. command], input: "")).Errors,
        StringComparison.Ordinal);
}
