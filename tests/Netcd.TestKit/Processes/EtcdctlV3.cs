namespace Netcd.TestKit.Processes;

/// <summary>Runs an etcdctl, by default Debian's, with the v3 API and with timeouts that are long enough for a busy machine.</summary>
public static class EtcdctlV3
{
    /// <summary>Starts a command. A timeout among its arguments wins.</summary>
    public static ChildProcess Start(string endpoints, string[] arguments, string? program = null) => ChildProcess.Start(
        program ?? Installed.Find("etcdctl"),
        ["--endpoints", endpoints, "--dial-timeout=60s", "--command-timeout=60s", .. arguments],
        new Dictionary<string, string> { ["ETCDCTL_API"] = "3" });

    /// <summary>Runs a command that may fail.</summary>
    public static async Task<ChildProcess.ExitResult> TryRunAsync(string endpoints, string[] arguments, string? program = null)
    {
        using var child = Start(endpoints, arguments, program);
        return new(await child.WaitForExitAsync(), child.Output, child.Errors);
    }

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public static async Task<string> RunAsync(ServerOptions server, params string[] arguments)
    {
        var run = await TryRunAsync(server.ClientUrl, arguments);
        Assert.True(run.Status == 0, run.Output + run.Errors);
        return run.Output;
    }
}
