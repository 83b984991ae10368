using System.Text.RegularExpressions;
using Netcd.Conformance.V3.Tests.Users;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Etcdctl;

/// <summary>Tests that etcdctl 3.5 manages and uses users of netcd as it does those of etcd 3.5.</summary>
public sealed partial class Etcdctl35AuthTests
{
    private static readonly (int Status, string Command)[] Session =
    [
        (0, "user add root:p"), (0, "user add app:a"), (0, "user add service --no-password"), (0, "role add app"),
        (0, "role grant-permission app readwrite app/ --prefix"), (0, "role grant-permission app read x --from-key"),
        (0, "user grant-role app app"), (0, "auth enable"), (0, "--user root:p auth status"), (0, "--user root:p user list"),
        (0, "--user root:p role get root"), (0, "--user app:a user get app --detail"), (0, "--user app:a put app/k v"),
        (0, "--user app:a get app/ --prefix"), (0, "--user app:a lock app/lock echo locked"), (0, "--user app:a endpoint health"),
        (1, "--user app:a put x v"), (2, "--user app:wrong get app/k"), (1, "get app/k"), (1, "--user app:a user list"),
        (0, "--user root:p role revoke-permission app app/ --prefix"), (1, "--user app:a get app/k"), (5, "--user app:a watch app/k"),
        (0, "--user root:p auth disable"), (0, "--user app:a get app/k"),
    ];

    [Fact]
    public async Task Etcdctl_prints_the_same_for_both_servers()
    {
        using var directory = new TemporaryDirectory();
        using var etcd = await V3Caller.StartAsync(ServerProgram.Etcd35, directory.Child("etcd"));
        using var netcd = await V3Caller.StartAsync(V3Caller.Netcd, directory.Child("netcd"));
        foreach (var (status, command) in Session)
        {
            var runs = await Task.WhenAll(RunAsync(etcd, command), RunAsync(netcd, command));
            Assert.Equal((command, status, runs[0].Text), (command, runs[1].Status, runs[1].Text));
        }
    }

    private static async Task<(int Status, string Text)> RunAsync(V3Caller server, string command)
    {
        var run = await EtcdctlV3.TryRunAsync(server.ClientUrl, command.Split(' '), ServerProgram.Etcd35Tool("etcdctl"));
        var text = LogLinesAndTimes().Replace(run.Output + run.Errors, "");
        return (run.Status, text.Replace(server.ClientUrl, "URL", StringComparison.Ordinal));
    }

    [GeneratedRegex("""(?m)^\{"level".*\n|took = \S+""")]
    private static partial Regex LogLinesAndTimes();
}
