using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Rights;

/// <summary>Tests that a protection that cannot take effect stops a new cluster, and no other start.</summary>
public sealed class LostProtectionTests
{
    private const string Lost = "--client-cert-auth does not restrict access";

    private static readonly ServerProgram Program = ServerProgram.Netcd(typeof(LostProtectionTests).Assembly);

    [Fact]
    public async Task A_new_cluster_does_not_start_until_the_flags_are_corrected()
    {
        using var directory = new TemporaryDirectory();
        var options = new ServerOptions { DataDir = directory.Child("data") };
        var withVariable = options with { Environment = new Dictionary<string, string> { ["ETCD_ROOT_PASSWORD"] = "secret" } };
        foreach (var (refused, reason) in ((ServerOptions, string)[])
            [(options with { Extra = ["--client-cert-auth"] }, Lost), (withVariable, "ETCD_ROOT_PASSWORD does not turn authentication on")])
        {
            using var server = ServerProcess.Launch(Program, refused);
            Assert.Equal(1, await server.WaitForExitAsync());
            Assert.Contains($"without a protection that was asked for: {reason}", server.Log, StringComparison.Ordinal);
        }

        await File.WriteAllTextAsync(directory.Child("password"), "secret");
        using var corrected = await ServerProcess.StartAsync(
            Program, withVariable with { Extra = ["--root-password-file", directory.Child("password")] });
        Assert.NotEmpty(await corrected.LogInAsync("root:secret"));
    }

    [Fact]
    public async Task A_restart_and_a_join_only_warn()
    {
        var unprotected = Program with { Arguments = ["--client-cert-auth"] };
        using var cluster = await ProcessCluster.StartAsync(ProcessClusterOptions.Of(Program, members: 1));
        await cluster.Members[0].StopAsync();
        cluster.Members[0].LaunchAs(unprotected);
        await cluster.WaitUntilHealthyAsync();

        await cluster.AddAsync(unprotected);
        await cluster.WaitUntilHealthyAsync();

        Assert.All(cluster.Members, static member => Assert.Contains(Lost, member.Running.Log, StringComparison.Ordinal));
    }
}
