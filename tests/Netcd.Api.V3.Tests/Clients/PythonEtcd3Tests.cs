using System.Globalization;
using Netcd.Api.V3.Tests.SideBySide;
using Netcd.Api.V3.Tests.Users;
using Netcd.TestKit.Processes;

namespace Netcd.Api.V3.Tests.Clients;

[Trait("Takes", "Long")]
public sealed class PythonEtcd3Tests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Programs_with_python_etcd3_work(bool hasPassword)
    {
        using var directory = new TemporaryDirectory();
        using var server = await V3Server.StartNetcdAsync(directory.Child("data"), snapshotCount: 100);
        await server.RequireAllAsync(hasPassword ? AuthRequests.EnableAuth() : []);

        // Use Debian's interpreter: another one that comes first on PATH would not have the package.
        var result = await ChildProcess.RunAsync(
            "/usr/bin/python3",
            [Path.Combine(AppContext.BaseDirectory, "Clients", "python_etcd3_checks.py")],
            new Dictionary<string, string>
            {
                ["NETCD_PORT"] = new Uri(server.ClientUrl).Port.ToString(CultureInfo.InvariantCulture),
                ["NETCD_ROOT_PASSWORD"] = hasPassword ? AuthRequests.Password : "",
                ["PYTHONDONTWRITEBYTECODE"] = "1",
            });

        Assert.True(result.Status == 0, $"{result.Output}\n{result.Errors}");
    }
}
