using Netcd.TestKit.Certificates;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Discovery;

/// <summary>Members bootstrap a cluster through the v3 API of another one, as in etcd 3.6.</summary>
public sealed class V3DiscoveryTests : IDisposable
{
    private const string Prefix = "/_etcd/registry/blue";

    private readonly TemporaryDirectory _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Members_find_each_other_through_an_etcd_and_a_surplus_one_is_refused()
    {
        using var registry = await ServerProcess.StartAsync(TestServers.Etcd, Options("registry"));
        await EtcdctlV3.RunAsync(registry.Options, "put", $"{Prefix}/_config/size", "2");
        string[] flags = ["--discovery-token=blue", $"--discovery-endpoints=127.0.0.1:{FreePorts.Take()},{registry.Options.ClientUrl}"];

        using var first = ServerProcess.Launch(TestServers.Netcd, Member("a", flags));
        using var second = await ServerProcess.StartAsync(TestServers.Netcd, Member("b", flags));

        // The keys are the IDs that the members then have, as etcd 3.6 expects.
        var members = (await EtcdctlV3.RunAsync(second.Options, "member", "list")).Split('\n', StringSplitOptions.RemoveEmptyEntries)
            .Select(line => line.Split(", ")).ToArray();
        var registered = await EtcdctlV3.RunAsync(registry.Options, "get", "--prefix", $"{Prefix}/members");
        Assert.Equal(2, members.Length);
        Assert.All(members, member => Assert.Matches($"{Prefix}/members/{member[0]}\n[ab]={member[3]}\n", registered));
        await AssertFailsAsync(Member("c", flags), "discovery: cluster is full");
        await AssertFailsAsync(Member("d", [.. flags, "--discovery-token=red"]), "discovery: size key not found");
    }

    [Fact]
    public async Task The_service_may_require_certificates_and_a_password()
    {
        using var certificates = new CertificateFolder();
        var (good, ca) = (certificates.Good, certificates.Authority.File);
        var service = Options("registry", "--cert-file", good.CertFile, "--key-file", good.KeyFile, "--trusted-ca-file", ca);
        using var registry = await ServerProcess.StartAsync(TestServers.Netcd, service with { SecureClientPort = FreePorts.Take() });
        await EtcdctlV3.RunAsync(registry.Options, "put", $"{Prefix}/_config/size", "1");
        await EtcdctlV3.RunAsync(registry.Options, "user", "add", "root:secret");
        await EtcdctlV3.RunAsync(registry.Options, "auth", "enable");
        string[] flags =
        [
            "--discovery-token=blue", $"--discovery-endpoints=127.0.0.1:{registry.Options.SecureClientPort}", "--discovery-cacert", ca,
            "--discovery-cert", good.CertFile, "--discovery-key", good.KeyFile, "--discovery-user=root",
        ];

        await AssertFailsAsync(Member("a", [.. flags, "--discovery-password=wrong"]), "invalid user ID or password");
        using var member = await ServerProcess.StartAsync(TestServers.Netcd, Member("a", [.. flags, "--discovery-password=secret"]));

        Assert.DoesNotContain("secret", member.Log + (await member.GetAsync("/debug/vars")).Body, StringComparison.Ordinal);
    }

    private static async Task AssertFailsAsync(ServerOptions options, string reason)
    {
        using var server = ServerProcess.Launch(TestServers.Netcd, options);
        Assert.Equal(1, await server.WaitForExitAsync());
        Assert.Contains(reason, server.Log, StringComparison.Ordinal);
    }

    private ServerOptions Member(string name, string[] flags) => Options(name, flags) with { InitialCluster = "", ElectionMs = 500 };

    private ServerOptions Options(string name, params string[] extra) =>
        new() { Name = name, DataDir = _folder.Child(name), Extra = ["--bcrypt-cost=4", .. extra] };
}
