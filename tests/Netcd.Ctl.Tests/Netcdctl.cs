using System.Text;
using Netcd.Ctl.Output;
using Netcd.Ctl.Tests.Differential;

namespace Netcd.Ctl.Tests;

/// <summary>Runs netcdctl in the test process.</summary>
internal static class Netcdctl
{
    /// <summary>Timeouts that are long enough for a busy machine.</summary>
    public static readonly string[] TimeoutFlags = ["--timeout", "30s", "--total-timeout", "60s"];

    /// <summary>Runs it under the name etcdctl, for the v2 API.</summary>
    public static Task<CtlResult> RunAsync(IEnumerable<string> arguments, string input) =>
        RunAsync("etcdctl", [.. TimeoutFlags, .. arguments], input, new Dictionary<string, string> { ["ETCDCTL_API"] = "2" });

    /// <summary>Runs it under its own name against these endpoints.</summary>
    public static Task<CtlResult> RunAtAsync(string endpoints, params string[] arguments) =>
        RunAsync("netcdctl", ["--endpoints", endpoints, .. TimeoutFlags, .. arguments], input: "");

    /// <summary>The same with <c>ETCDCTL_API=2</c>.</summary>
    public static Task<CtlResult> RunV2AtAsync(string endpoints, params string[] arguments) => RunAsync(
        "netcdctl", ["--endpoints", endpoints, .. TimeoutFlags, .. arguments], input: "",
        new Dictionary<string, string> { ["ETCDCTL_API"] = "2" });

    public static Task<CtlResult> RunAsync(string name, IEnumerable<string> arguments, string input) =>
        RunAsync(name, arguments, input, new Dictionary<string, string>());

    public static Task<CtlResult> RunAsync(
        string name, IEnumerable<string> arguments, string input, IReadOnlyDictionary<string, string> variables) =>
        RunAsync(name, arguments, input, variables, TimeProvider.System);

    /// <summary>Runs it as if ten minutes had passed, in which no backup was written.</summary>
    public static Task<CtlResult> RunLaterAsync(params string[] arguments) =>
        RunAsync("netcdctl", [.. TimeoutFlags, .. arguments], input: "", new Dictionary<string, string>(), new LaterClock());

    private static async Task<CtlResult> RunAsync(
        string name, IEnumerable<string> arguments, string input, IReadOnlyDictionary<string, string> variables, TimeProvider clock)
    {
        using var output = new StringWriter { NewLine = "\n" };
        using var errors = new StringWriter { NewLine = "\n" };
        using var console = new Terminal(new MemoryStream(Encoding.UTF8.GetBytes(input)), output, errors) { Clock = clock };
        var exitCode = await Program.RunAsync(name, [.. arguments], console, variables);
        return new CtlResult(exitCode, output.ToString(), errors.ToString());
    }

    private sealed class LaterClock : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddMinutes(10);
    }
}
