using System.Net;
using Netcd.TestKit.Certificates;

namespace Netcd.EndToEnd.Tests.Setups;

/// <summary>
/// Setups copied from etcd's guides, packages and charts start netcd unchanged. Each runs on an isolated machine with the addresses,
/// host names and paths that it uses.
/// </summary>
[Trait("Tier", "System")]
public sealed class PublishedSetupStartTests
{
    public static TheoryData<string> Setups => [.. PublishedSetup.Names];

    [Theory]
    [InlineData("auto-tls.yml")]
    [InlineData("k3s.yml")]
    [InlineData("kubeadm-external.yml")]
    [InlineData("kubernetes-by-ansible.env")]
    [InlineData("kubernetes-ipv6.yml")]
    [InlineData("kubernetes-the-hard-way.service")]
    [InlineData("three-containers.compose.yml")]
    public async Task The_setup_starts_unchanged_and_serves_a_key(string name)
    {
        var setup = PublishedSetup.Read(name);
        string[] hosts = [.. setup.Hosts];
        using var certificates = new CertificateFolder();
        var node = certificates.Authority.Issue("node", new CertificateSpec { Hosts = ["localhost", "127.0.0.1", "::1", .. hosts] });
        using var machine = new IsolatedMachine();
        machine.Copy(node.CertFile);
        machine.Copy(node.KeyFile);
        machine.Copy(certificates.Authority.File);
        machine.Copy(IsolatedMachine.ScriptPath("Setups/etcd.sh"));
        await machine.WriteAsync("setup", setup.Text);
        await machine.WriteAsync("setup.sh", setup.Script);
        await machine.WriteAsync("names", string.Concat(hosts.Select((host, number) => $"{AddressOf(host, number)} {host}\n")));

        var run = await machine.RunAsync("Setups/serve.sh");

        Assert.True(run.Status == 0 && run.Output.Contains("served: ", StringComparison.Ordinal), run.Output + run.Errors);
    }

    [Theory, MemberData(nameof(Setups))]
    [Trait("Tier", "Release")]
    public Task Every_setup_does_so(string name) => The_setup_starts_unchanged_and_serves_a_key(name);

    private static string AddressOf(string host, int number) => IPAddress.TryParse(host, out _) ? host : $"10.254.0.{number + 1}";
}
