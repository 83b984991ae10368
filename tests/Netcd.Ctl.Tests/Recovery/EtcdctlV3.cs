using Netcd.TestKit.Processes;

namespace Netcd.Ctl.Tests.Recovery;

/// <summary>Runs Debian's etcdctl with the v3 API.</summary>
internal static class EtcdctlV3
{
    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public static async Task<string> RunAsync(ServerOptions server, params string[] arguments)
    {
        var run = await ChildProcess.RunAsync(
            Installed.Find("etcdctl"),
            ["--endpoints", server.ClientUrl, "--dial-timeout=30s", "--command-timeout=30s", .. arguments], // A login runs bcrypt.
            new Dictionary<string, string> { ["ETCDCTL_API"] = "3" });
        Assert.True(run.Status == 0, run.Errors);
        return run.Output;
    }
}
