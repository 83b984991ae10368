using Netcd.TestKit.Processes;
using Netcd.Testing;

namespace Netcd.Packages.Tests.Installing;

/// <summary>
/// Each package works once installed: the samples run outside this repository against the packages that <c>eng/package.sh</c> built.
/// </summary>
[Trait("Takes", "Long")]
public sealed class PackageSampleTests
{
    [Fact]
    public Task The_lock_sample_runs() => RunInClusterAsync("lock.cs", "The balance is 200.\n");

    [Fact]
    public Task The_configuration_reload_sample_runs() =>
        RunInClusterAsync("configuration-reload.cs", "Hello, world.\nGood morning, world.\n");

    [Fact]
    public Task The_service_discovery_sample_runs() => RunInClusterAsync(
        "service-discovery.cs",
        "Mail is at: http://10.0.0.1:8080, http://10.0.0.2:8080\nMail is at: http://10.0.0.2:8080\nMail is at: \n");

    [Fact]
    public Task The_leader_worker_sample_runs() => RunInClusterAsync("leader-worker.cs", "Report 3 of leader ");

    [Fact]
    public Task The_test_cluster_sample_runs() => RunAsync(
        "three-members.cs", "The colour is blue, without the first leader.\nThe colour is green, with all three.\n");

    [Fact]
    public Task The_Aspire_app_host_sample_runs() => RunAsync(
        "app-host.cs", "The store is healthy at http://localhost:", "--netcd", ServerProgram.Shipped
            ?? throw new InvalidOperationException("NETCD_PROGRAM must name the netcd to start; eng/test.sh sets it."));

    [Fact]
    public async Task The_embedded_member_sample_runs()
    {
        using var program = new StandaloneSample("embedded-member.cs");
        string[] arguments = [program.Child("data"), $"http://127.0.0.1:{FreePorts.Take()}", $"http://127.0.0.1:{FreePorts.Take()}"];

        Assert.Equal("This program was started 1 times.\n", await program.RunAsync(arguments));
        Assert.Equal("This program was started 2 times.\n", await program.RunAsync(arguments));
    }

    private static async Task RunInClusterAsync(string sample, string expected)
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        await RunAsync(sample, expected, $"{cluster.Endpoints[0]}");
    }

    private static async Task RunAsync(string sample, string expected, params string[] arguments)
    {
        using var program = new StandaloneSample(sample);
        Assert.Contains(expected, await program.RunAsync(arguments), StringComparison.Ordinal);
    }
}
