using System.Net.Sockets;
using Netcd.Testing;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Processes;

namespace Netcd.Packages.Tests.Testing;

/// <summary>A killed member looks like a crashed process, to its peers, to its clients and on disk.</summary>
public sealed class MemberKillTests
{
    private const string Transfer = "starts leadership transfer";

    [Fact]
    public async Task A_killed_leader_transfers_nothing_and_recovers_its_keys()
    {
        using var timeout = new CancellationTokenSource(Poll.Deadline);
        using var log = new RecordingLog();
        await using var cluster = await NetcdTestCluster.StartAsync(3, log);
        await cluster.Client.Keys.SetAsync("/a", "1");
        await cluster.V3Client.PutAsync("a", "2");
        var leader = await cluster.FindLeaderAsync(timeout.Token);

        await leader.KillAsync();

        Assert.False(leader.IsRunning);
        Assert.NotEqual(leader, await cluster.FindLeaderAsync(timeout.Token));
        Assert.False(log.Has(Transfer), log.All);
        await leader.StartAsync(timeout.Token);
        var v3 = cluster.CreateV3Client(options => options with { Endpoints = [leader.Endpoint] });
        Assert.Equal("1", await cluster.CreateClient(options => options with { Endpoints = [leader.Endpoint] }).Keys.FindValueAsync("/a"));
        Assert.Equal("2", (await v3.GetAsync("a"))?.Value.ToString());

        await (await cluster.FindLeaderAsync(timeout.Token)).StopAsync();
        Assert.True(log.Has(Transfer), log.All);
    }

    [Fact]
    public async Task A_kill_resets_connections_and_leaves_the_log_unclosed()
    {
        await using var cluster = await NetcdTestCluster.StartAsync();
        var member = cluster.Members[0];
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        using var watch = await http.GetAsync(new Uri(member.Endpoint, "/v2/keys/a?wait=true"), HttpCompletionOption.ResponseHeadersRead);

        await member.KillAsync();
        var killedBytes = WalBytes(member);
        var failure = await Assert.ThrowsAsync<HttpRequestException>(watch.Content.ReadAsStringAsync);
        await member.StartAsync();
        await member.StopAsync();

        Assert.Equal(SocketError.ConnectionReset, Assert.IsType<SocketException>(failure.GetBaseException()).SocketErrorCode);
        Assert.True(WalBytes(member) < killedBytes, "Only a clean stop truncates the space that the log has allocated.");
    }

    private static long WalBytes(NetcdTestMember member) =>
        new DirectoryInfo(member.DataDirectory).EnumerateFiles("*.wal", SearchOption.AllDirectories).Sum(file => file.Length);
}
