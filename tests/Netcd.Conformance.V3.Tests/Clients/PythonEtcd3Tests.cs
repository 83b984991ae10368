using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.Conformance.V3.Tests.Users;
using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Clients;

public sealed class PythonEtcd3Tests
{
    [Fact]
    public async Task Programs_with_python_etcd3_work()
    {
        using var directory = new TemporaryDirectory();
        using var server = await V3Server.StartNetcdAsync(directory.Child("data"), snapshotCount: 100);

        await RunChecksAsync(server, new() { ["NETCD_PORT"] = $"{new Uri(server.ClientUrl).Port}" });
    }

    /// <summary>Python's gRPC library sends a token only over TLS.</summary>
    [Fact]
    public async Task Programs_with_python_etcd3_work_with_a_password()
    {
        using var tls = new CertificateFolder();
        var options = new ServerOptions
        {
            DataDir = tls.Child("data"),
            SecureClientPort = FreePorts.Take(),
            Extra = ["--cert-file", tls.Good.CertFile, "--key-file", tls.Good.KeyFile, "--bcrypt-cost", "4"],
        };
        using var server = new V3Server(await ServerProcess.StartAsync(V3Caller.Netcd, options));
        await server.RequireAllAsync(AuthRequests.EnableAuth());

        await RunChecksAsync(server, new()
        {
            ["NETCD_PORT"] = $"{options.SecureClientPort}",
            ["NETCD_CA_FILE"] = tls.Authority.File,
            ["NETCD_ROOT_PASSWORD"] = AuthRequests.Password,
        });
    }

    private static async Task RunChecksAsync(V3Server server, Dictionary<string, string> environment)
    {
        environment["NETCD_ADVERTISED_URL"] = server.ClientUrl;
        environment["PYTHONDONTWRITEBYTECODE"] = "1";

        // Use Debian's interpreter: another one that comes first on PATH would not have the package.
        var result = await ChildProcess.RunAsync(
            Installed.Find("python3"), [Path.Combine(AppContext.BaseDirectory, "Clients", "python_etcd3_checks.py")], environment);

        Assert.True(result.Status == 0, $"{result.Output}\n{result.Errors}");
    }
}
