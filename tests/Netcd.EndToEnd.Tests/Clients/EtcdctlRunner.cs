using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Clients;

/// <summary>Runs Debian's etcdctl with the v2 API against one server.</summary>
internal sealed class EtcdctlRunner(string clientUrl)
{
    private static readonly Dictionary<string, string> V2Environment = new() { ["ETCDCTL_API"] = "2" };

    public EtcdctlRunner(ServerProcess server)
        : this(server.Options.ClientUrl)
    {
    }

    public Task<ChildProcess.ExitResult> RunAsync(params string[] arguments) =>
        ChildProcess.RunAsync(Installed.Find("etcdctl"), [.. ConnectionFlags(), .. arguments], V2Environment);

    /// <summary>Starts a long-running command.</summary>
    public ChildProcess Start(params string[] arguments) =>
        ChildProcess.Start(Installed.Find("etcdctl"), [.. ConnectionFlags(), .. arguments], V2Environment);

    // The default timeout of one second is too short for password verification on a busy machine.
    private string[] ConnectionFlags() => ["--endpoints", clientUrl, "--timeout", "30s", "--total-timeout", "60s"];
}
