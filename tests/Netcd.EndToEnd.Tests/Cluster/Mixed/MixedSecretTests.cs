using System.Text;
using Netcd.EndToEnd.Tests.Clients;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Cluster.Mixed;

/// <summary>A password and a token from netcd work at the other member, and are in the WAL only if that member needs them.</summary>
[Collection(ClusterCollection.Name)]
public sealed class MixedSecretTests
{
    private const string Password = "the-new-password";

    [Theory]
    [InlineData("3.4", true)]
    [InlineData("3.5", false)]
    public Task Every_etcd_gets_the_token_and_only_3_4_the_password(string version, bool hasPassword) =>
        CheckAsync(SecuredCluster.Etcd(version), (hasPassword, HasToken: true));

    [Fact]
    [Trait("Tier", "Release")]
    public Task The_last_release_needs_neither() => CheckAsync(NetcdRelease.BuildLast().Server, (HasPassword: false, HasToken: false));

    private static async Task CheckAsync(ServerProgram program, (bool HasPassword, bool HasToken) expected)
    {
        await using var cluster = await ProcessCluster.StartAsync(
            new ProcessClusterOptions { Programs = [TestServers.Netcd, program], ExtraFlags = SecuredCluster.Flags });
        var (netcd, other) = (cluster.Members[0], cluster.Members[1]);
        await netcd.EnableAuthAsync();
        var root = await netcd.AsAsync("root");

        await root.CallAsync("auth/user/changepw", V3GatewayClient.Login("app", Password));

        await other.AsAsync("root"); // It has caught up.
        await other.CallAsync("auth/user/list", "{}", root.Token);
        await new V3GatewayClient(other.Options).LogInAsync("app", Password);
        await netcd.StopAsync();
        var wal = string.Concat(Directory.GetFiles($"{netcd.Options.DataDir}/member/wal", "*.wal")
            .Select(static file => Encoding.Latin1.GetString(File.ReadAllBytes(file))));
        Assert.Equal(
            expected,
            (wal.Contains(Password, StringComparison.Ordinal), wal.Contains(root.Token!.Split('.')[0], StringComparison.Ordinal)));
    }
}
