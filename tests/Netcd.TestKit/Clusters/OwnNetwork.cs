using System.Runtime.CompilerServices;
using Netcd.TestKit.Processes;

namespace Netcd.TestKit.Clusters;

/// <summary>Runs a test in a second test host that has a network namespace of its own.</summary>
/// <remarks>When the machine gets a link or an address, Chromium aborts the requests of the console's tests.</remarks>
public static class OwnNetwork
{
    private const string Variable = "NETCD_TEST_HAS_OWN_NETWORK";

    /// <summary>Whether this is such a test host.</summary>
    public static bool IsEntered => Environment.GetEnvironmentVariable(Variable) is not null;

    /// <summary>Runs the calling test there, and returns its output. The namespaces and processes that it leaves end with it.</summary>
    public static async Task<string> RunAsync(Type tests, [CallerMemberName] string test = "")
    {
        using var host = ChildProcess.Start(
            Installed.Find("unshare"),
            [
                "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c",
                "mkdir -p /run/netns && mount -t tmpfs tmpfs /run/netns && /usr/sbin/ip link set lo up && \"$@\"", "sh",
                "dotnet", tests.Assembly.Location, "-method", $"{tests.FullName}.{test}", "-showLiveOutput", "-noColor",
            ],
            new Dictionary<string, string> { [Variable] = "1" });
        await Poll.UntilAsync($"{test} ends", () => Task.FromResult(host.HasExited ? host : null), () => host.Output, 60 * Poll.Deadline);

        Assert.True(await host.WaitForExitAsync() == 0, host.Output + host.Errors);
        Assert.Contains("Total: 1, Errors: 0, Failed: 0, Skipped: 0", host.Output, StringComparison.Ordinal); // No match would succeed too.
        return host.Output;
    }
}
