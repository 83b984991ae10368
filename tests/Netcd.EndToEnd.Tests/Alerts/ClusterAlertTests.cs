using System.Runtime.CompilerServices;
using Netcd.EndToEnd.Tests.Faults;
using Netcd.TestKit.Processes;

namespace Netcd.EndToEnd.Tests.Alerts;

[Trait("Tier", "Release")]
public sealed class ClusterAlertTests(ITestOutputHelper output) : AlertDrill(output)
{
    [Fact]
    public async Task NetcdMemberDown()
    {
        await StartAsync();
        await Member.KillAsync();
        await ConfirmWithDoctorAsync("2 of 3 members are healthy");
        await FixAsync(Member.Launch);
    }

    [Fact]
    public async Task NetcdNoLeader()
    {
        await StartAsync();
        await Task.WhenAll(Members[1].KillAsync(), Members[2].KillAsync());
        await ConfirmWithDoctorAsync("\"reachableVoters\": ?1");
        await FixAsync(() => Members.Skip(1).ToList().ForEach(static member => member.Launch()));
    }

    [Fact]
    public async Task NetcdLeaderChanges()
    {
        await StartAsync(["--election-timeout=1000", "--heartbeat-interval=100"]);
        var stopPauses = Repeat(1, PauseLeaderAsync);
        await ConfirmAsync("leader .* at term");
        await FixAsync(
            stopPauses,
            () => Members.RestartWithAsync("--election-timeout=6000", "--heartbeat-interval=100"),
            () => Task.FromResult(Repeat(1, PauseLeaderAsync))); // The pauses go on, and must cause no election now.

        async Task PauseLeaderAsync()
        {
            var leader = await Cluster.LeaderAsync();
            leader.Pause();
            await Task.Delay(2500);
            leader.Resume();
        }
    }

    [Fact]
    public async Task NetcdSlowNetwork()
    {
        Create(Three with { HasCuttableLinks = true });
        await StartAsync();
        Cluster.Network!.Latency = TimeSpan.FromMilliseconds(150);
        await ConfirmAsync("round_trip_time_seconds_sum", "n2");
        await FixAsync(() => Cluster.Network.Latency = TimeSpan.Zero);
    }

    [Fact]
    public async Task NetcdSettingsDiffer()
    {
        Member.AddFlags($"--quota-backend-bytes={64 << 20}");
        await StartAsync();
        await ConfirmWithDoctorAsync($"--quota-backend-bytes: .*{64 << 20} at n1");
        await FixAsync(() => Member.RestartWithAsync());
    }

    [Fact]
    public async Task NetcdDuplicatePeer()
    {
        await StartAsync();
        await Members[1].StopAsync();
        await RunAsync("cp -a n2 n4");
        await Members[1].RestartWithAsync();
        using var clone = ServerProcess.Launch(TestServers.Netcd, Three.Configure(new() { Name = "n4", DataDir = $"{Cluster.Folder}/n4" }));
        var turn = 0; // After one refusal, the clone leaves the other peers alone.
        await Retry.UntilAsync(
            "a member refuses it", async () => await (Member = Members[turn++ % 3]).SumAsync("netcd_network_duplicate_peer") > 0);
        await ConfirmWithDoctorAsync("duplicate_peer.* 1$", "127.0.0.1");
        await FixAsync(clone.StopAsync);
    }

    [Fact]
    public Task NetcdCertificateExpiresSoon() => RenewCertificatesAsync(daysLeft: 20);

    [Fact]
    public Task NetcdCertificateExpires() => RenewCertificatesAsync(daysLeft: 3);

    /// <summary>The peers use the certificates, and keep their connections while those are renewed.</summary>
    private async Task RenewCertificatesAsync(int daysLeft, [CallerMemberName] string alert = "")
    {
        Create(Three with { HasPeerTls = true });
        await RunAsync($"netcdctl cert init --initial-cluster {Member.Options.InitialCluster} --days {daysLeft}");
        foreach (var member in Members)
        {
            var peer = $"{Cluster.Folder}/certs/members/{member.Name}/peer";
            member.AddFlags($"--peer-cert-file={peer}.pem", $"--peer-key-file={peer}-key.pem", $"--peer-trusted-ca-file={peer}-ca.pem");
        }

        await StartAsync(["--peer-client-cert-auth"], alert);
        await ConfirmAsync(@"expiry_timestamp_seconds.*peer\.pem");
        await FixAsync(RunFixesAsync);
    }
}
