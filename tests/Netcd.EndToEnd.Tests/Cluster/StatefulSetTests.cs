using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster;

/// <summary>Pods share a port and differ by name, so <c>pods.sh</c> runs them in namespaces of its own. Needs root.</summary>
[Collection(ClusterCollection.Name)]
[Trait("Tier", "System")]
public sealed class StatefulSetTests
{
    [Fact]
    public Task A_rolling_update_turns_TLS_on_and_then_refuses_plain_peers() => RunAsync("turn_tls_on");

    [Fact]
    public Task Copied_volumes_wait_and_become_a_cluster_whose_survivor_can_restart() => RunAsync("copy_and_survive");

    [Fact]
    [Trait("Tier", "Release")]
    public Task TLS_is_turned_on_beside_a_member_that_is_no_pod_and_stays_on() => RunAsync("keep_tls_on");

    [Fact]
    [Trait("Tier", "Release")]
    public Task Pods_without_data_found_a_cluster_from_a_snapshot_and_from_its_backup() => RunAsync("found_from_copies");

    [Fact]
    [Trait("Tier", "Release")]
    public Task Pods_that_doubt_the_other_volumes_go_on_as_they_advise() => RunAsync("settle_doubts");

    private static async Task RunAsync(string scenario)
    {
        using var folder = new CertificateFolder();
        var certificate = folder.Authority.Issue("pods", new CertificateSpec { Hosts = ["*.one.test"] });

        var run = await ChildProcess.RunAsync(
            Installed.Find("unshare"),
            [
                "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc", "--wd", folder.Path,
                "bash", Path.Combine(AppContext.BaseDirectory, "Cluster", "pods.sh"), scenario,
            ],
            new Dictionary<string, string>
            {
                ["NETCD"] = TestServers.Netcd.Path,
                ["NETCDCTL"] = ServerProgram.Netcdctl(typeof(StatefulSetTests).Assembly),
                ["CA"] = folder.Authority.File,
                ["CERT"] = certificate.CertFile,
                ["KEY"] = certificate.KeyFile,
            });

        Assert.True(run.Status == 0, run.Output + run.Errors);
    }
}
