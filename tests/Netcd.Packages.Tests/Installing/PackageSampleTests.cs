using Netcd.TestKit.Processes;
using Netcd.Testing;

namespace Netcd.Packages.Tests.Installing;

/// <summary>
/// Each package works once installed: the samples run outside this repository against the packages that <c>eng/package.sh</c> built.
/// </summary>
[Trait("Tier", "Release")]
public sealed class PackageSampleTests
{
    [Fact]
    public Task The_lock_sample_runs() => RunInClusterAsync("lock.cs", "The balance is 200.\n");

    [Fact]
    public Task The_live_configuration_sample_runs() =>
        RunInClusterAsync("live-configuration.cs", "Hello, world.\nGood morning, world.\n");

    [Fact]
    public Task The_service_discovery_sample_runs() => RunInClusterAsync(
        "service-discovery.cs",
        "Mail is at: http://10.0.0.1:8080, http://10.0.0.2:8080\nMail is at: http://10.0.0.2:8080\nMail is at: \n");

    [Fact]
    public Task The_HTTP_service_discovery_sample_prints_what_its_page_shows()
    {
        var page = File.ReadAllText(Path.Combine(BuiltPackages.Repository, "samples", "README.md"));
        return RunInClusterAsync("http-service-discovery.cs", expected: page.Split("```text\n")[1].Split("```")[0]);
    }

    [Fact]
    public Task The_leader_worker_sample_runs() => RunInClusterAsync("leader-worker.cs", "Report 3 of leader ");

    [Fact]
    public Task The_test_cluster_sample_runs() => RunAsync(
        "three-members.cs", "The colour is blue, without the first leader.\nThe colour is green, with all three.\n");

    [Fact]
    public async Task The_leader_election_sample_runs_without_the_server_or_ASP_NET_Core()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        using var program = new StandaloneSample("leader-election.cs");
        await program.DotnetAsync("build", "leader-election.cs", "--output", "out", "-p:PublishAot=false", "-p:UseAppHost=false");

        var output = await program.DotnetAsync("out/leader-election.dll", cluster.ConnectionString);

        var frameworks = await File.ReadAllTextAsync(program.Child("out/leader-election.runtimeconfig.json"));
        Assert.Contains("Report 3 of leader ", output, StringComparison.Ordinal);
        Assert.DoesNotContain("AspNetCore", frameworks, StringComparison.Ordinal);
        Assert.Equal(
            ["Netcd.Client", "Netcd.Client.V3", "Netcd.Extensions.Client"],
            Directory.GetFiles(program.Child("out"), "Netcd.*.dll").Select(Path.GetFileNameWithoutExtension).Order());
    }

    [Fact]
    public async Task The_sample_with_a_request_ID_counts_once()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        using var project = new StandaloneSample("count-once");

        Assert.Contains("The count is 1.", await project.DotnetAsync("run", "--", cluster.ConnectionString), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_xunit_sample_passes()
    {
        using var project = new StandaloneSample("xunit");

        Assert.Matches(@"Failed:\s+0, Passed:\s+1,", await project.DotnetAsync("test"));
    }

    [Fact]
    public async Task The_Aspire_app_host_sample_runs_with_nothing_installed_and_with_a_given_executable()
    {
        using var program = new StandaloneSample("app-host.cs");
        var netcd = ServerProgram.Shipped
            ?? throw new InvalidOperationException("NETCD_PROGRAM must name the netcd to start; eng/test.sh sets it.");

        Assert.Contains("dotnet has stored blue at revision 2.", await program.RunAsync(), StringComparison.Ordinal);
        Assert.Contains("netcd has stored blue at revision 3.", await program.RunAsync("--netcd", netcd), StringComparison.Ordinal);
    }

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
