using System.Net;
using System.Runtime.Versioning;
using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Clusters;
using Netcd.TestKit.Processes;
using static Netcd.Conformance.V3.Tests.Users.AuthRequests;

namespace Netcd.Conformance.V3.Tests.Clients;

/// <summary>Tests Patroni's <c>etcd3</c> backend against a three-member netcd cluster, also as a user with one prefix.</summary>
[SupportedOSPlatform("linux")]
[Trait("Tier", "System")]
public sealed class PatroniTests : IAsyncLifetime
{
    private const string Setting = "maximum_lag_on_failover";
    private const int SettingValue = 1_234_567;

    private readonly TemporaryDirectory _directory = new();
    private readonly List<Patroni> _patronis = [];
    private readonly V3Cluster _cluster = new(electionMs: 1000);

    public async ValueTask InitializeAsync()
    {
        File.SetUnixFileMode(_directory.Path, (UnixFileMode)0b111_001_001); // The postgres user must traverse it to reach its data.
        await _cluster.StartAsync();
    }

    public ValueTask DisposeAsync()
    {
        _patronis.ForEach(static patroni => patroni.Dispose());
        _cluster.Dispose();
        _directory.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(true)]
    public async Task PostgreSQL_keeps_its_leader_through_a_netcd_failover_and_switches_over_on_request(bool hasAuth)
    {
        await _cluster.Members[0].RequireAllAsync(
            hasAuth ? [.. UserWith("patroni", ReadWrite, "/service/", "/service0"), .. EnableAuth()] : []);
        var clientUrls = _cluster.Members.Select(static member => member.ClientUrl).ToList();
        foreach (var name in new[] { "a", "b" })
        {
            _patronis.Add(Patroni.Start(name, _directory.Child(name), clientUrls, discoversMembers: !hasAuth));
        }

        var (leader, replica) = await WaitForRolesAsync();

        var killed = await _cluster.Processes.LeaderAsync();
        await killed.KillAsync();
        await ChangeSettingAsync(leader);
        await killed.RestartAsync();

        Assert.Contains($"\"{Setting}\":{SettingValue}", await ReadAsync(killed, "config"), StringComparison.Ordinal);
        Assert.Equal(1, await leader.TimelineAsync());

        var response = await leader.SendAsync(
            HttpMethod.Post, "switchover", $$"""{"leader":"{{leader.Name}}","candidate":"{{replica.Name}}"}""");
        Assert.True(response.Status == HttpStatusCode.OK, $"{response}\n{Logs()}");
        Assert.Equal($"{replica.Name}\n", await ReadAsync(killed, "leader"));
    }

    [Fact]
    [Trait("Tier", "Release")]
    public Task It_does_so_without_users_too() =>
        PostgreSQL_keeps_its_leader_through_a_netcd_failover_and_switches_over_on_request(hasAuth: false);

    private async Task<(Patroni Leader, Patroni Replica)> WaitForRolesAsync()
    {
        var roles = await Poll.UntilAsync(
            "one PostgreSQL leads and the other follows",
            async () =>
            {
                foreach (var (one, other) in new[] { (_patronis[0], _patronis[1]), (_patronis[1], _patronis[0]) })
                {
                    if (await one.HasRoleAsync("leader") && await other.HasRoleAsync("replica"))
                    {
                        return Tuple.Create(one, other);
                    }
                }

                return null;
            },
            explain: Logs,
            deadline: 4 * Poll.Deadline);
        return (roles.Item1, roles.Item2);
    }

    /// <summary>Changes a setting through Patroni and waits until it is written to netcd.</summary>
    private async Task ChangeSettingAsync(Patroni patroni) => await Poll.UntilAsync(
        "Patroni has written a setting",
        async () =>
        {
            var response = await patroni.SendAsync(HttpMethod.Patch, "config", $$"""{"{{Setting}}":{{SettingValue}}}""");
            return response.Status == HttpStatusCode.OK ? "done" : null;
        },
        explain: Logs);

    private static Task<string> ReadAsync(ProcessMember member, string name) =>
        EtcdctlV3.RunAsync(member.Options, "--user", "patroni:p", "get", "--print-value-only", $"/service/{Patroni.Cluster}/{name}");

    private string Logs() => string.Join('\n', _patronis.Select(static patroni => patroni.Log));
}
