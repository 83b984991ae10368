using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests;

/// <summary>The two servers under test.</summary>
internal static class TestServers
{
    public static ServerProgram Etcd => ServerProgram.Etcd;

    /// <summary>The netcd that was just built. NETCD_E2E_SUBJECT=etcd substitutes a real etcd, to validate the tests.</summary>
    public static ServerProgram Netcd { get; } = Environment.GetEnvironmentVariable("NETCD_E2E_SUBJECT") == "etcd"
        ? ServerProgram.Etcd
        : ServerProgram.Netcd(typeof(TestServers).Assembly);

    /// <summary>The path of the netcdctl under test.</summary>
    public static string Netcdctl { get; } = ServerProgram.Netcdctl(typeof(TestServers).Assembly);

    /// <summary>Starts a fresh netcd with its data in the subdirectory <c>data</c>.</summary>
    public static Task<ServerProcess> StartNetcdAsync(TemporaryDirectory directory) =>
        ServerProcess.StartAsync(Netcd, new ServerOptions { DataDir = directory.Child("data") });
}
