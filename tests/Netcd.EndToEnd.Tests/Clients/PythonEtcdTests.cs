using System.Globalization;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Clients;

public sealed class PythonEtcdTests
{
    [Theory]
    [InlineData("Keys")]
    [InlineData("TimeToLive")]
    [InlineData("Watches")]
    [InlineData("Locks")]
    [InlineData("Cluster")]
    public async Task Programs_with_python_etcd_work(string group)
    {
        using var directory = new TemporaryDirectory();
        using var server = await TestServers.StartNetcdAsync(directory);

        // Use Debian's interpreter: another one that comes first on PATH would not have the package.
        var result = await ChildProcess.RunAsync(
            Installed.Find("python3"),
            [Path.Combine(AppContext.BaseDirectory, "Clients", "python_etcd_checks.py"), group],
            new Dictionary<string, string>
            {
                ["NETCD_PORT"] = server.Options.ClientPort.ToString(CultureInfo.InvariantCulture),
                ["PYTHONDONTWRITEBYTECODE"] = "1",
            });

        Assert.True(result.Status == 0, $"{result.Output}\n{result.Errors}\n{server.Log}");
    }
}
