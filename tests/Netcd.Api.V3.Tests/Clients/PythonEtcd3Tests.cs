using System.Globalization;
using Netcd.Api.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Api.V3.Tests.Clients;

[Trait("Takes", "Long")]
public sealed class PythonEtcd3Tests
{
    [Fact]
    public async Task Programs_with_python_etcd3_work()
    {
        using var directory = new TemporaryDirectory();
        using var server = await V3Server.StartNetcdAsync(directory.Child("data"), snapshotCount: 100);

        // Use Debian's interpreter: another one that comes first on PATH would not have the package.
        var result = await ChildProcess.RunAsync(
            "/usr/bin/python3",
            [Path.Combine(AppContext.BaseDirectory, "Clients", "python_etcd3_checks.py")],
            new Dictionary<string, string>
            {
                ["NETCD_PORT"] = new Uri(server.ClientUrl).Port.ToString(CultureInfo.InvariantCulture),
                ["PYTHONDONTWRITEBYTECODE"] = "1",
            });

        Assert.True(result.Status == 0, $"{result.Output}\n{result.Errors}");
    }
}
