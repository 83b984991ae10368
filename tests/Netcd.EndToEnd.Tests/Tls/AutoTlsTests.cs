using Netcd.EndToEnd.Tests.Cluster;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Tls;

/// <summary>netcd and etcd members that generate their own certificates (--auto-tls, --peer-auto-tls).</summary>
public sealed class AutoTlsTests
{
    private static readonly string[] Files = ["client/cert.pem", "client/key.pem", "peer/cert.pem", "peer/key.pem"];

    [Fact]
    public async Task Members_with_generated_certificates_form_a_cluster_and_etcd_and_netcd_reuse_each_others()
    {
        await using var cluster = await ProcessCluster.StartAsync(
            new ProcessClusterOptions
            {
                Programs = [TestServers.Etcd, TestServers.Netcd, TestServers.Netcd],
                HasPeerTls = true,
                HasClientTls = true,
                ExtraFlags = ["--auto-tls", "--peer-auto-tls"],
            });
        await ReplicationCheck.AssertAsync(cluster);

        foreach (var (member, program) in new[] { (cluster.Members[0], TestServers.Netcd), (cluster.Members[1], TestServers.Etcd) })
        {
            var generated = CertificatesOf(member);
            await member.StopAsync();
            member.LaunchAs(program);
            await member.WaitUntilHealthyAsync();

            Assert.Equal(generated, CertificatesOf(member));
            Assert.DoesNotContain("does not belong in the data directory", member.Log, StringComparison.Ordinal);
            var health = await ChildProcess.RunAsync(
                Installed.Find("curl"), ["-sS", "--insecure", $"{member.Options.SecureClientUrl}/health"],
                new Dictionary<string, string>());
            Assert.Equal("{\"health\":\"true\"}", health.Output.Trim());
        }

        await ReplicationCheck.AssertAsync(cluster);
    }

    /// <summary>In its own user namespace the process has an ID that passwd does not list, and can still read its files.</summary>
    [Fact]
    [Trait("Tier", "System")]
    public async Task A_user_without_a_home_serves_TLS()
    {
        using var folder = new TemporaryDirectory();
        using var server = await ServerProcess.StartAsync(TestServers.Netcd, new ServerOptions
        {
            DataDir = folder.Child("data"),
            SecureClientPort = FreePorts.Take(),
            Extra = ["--auto-tls"],
            Launcher = [Installed.Find("unshare"), "--map-user=54321", Installed.Find("env"), "--unset=HOME"],
        });

        Assert.Contains(
            "etcdserver", ChildProcess.Succeed(Installed.Find("curl"), "-sS", "--insecure", $"{server.Options.SecureClientUrl}/version"),
            StringComparison.Ordinal);
    }

    private static string[] CertificatesOf(ProcessMember member) =>
        [.. Files.Select(file => File.ReadAllText(Path.Combine(member.Options.DataDir, "fixtures", file)))];
}
