using System.Text.Json;
using System.Text.RegularExpressions;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Processes;
using Netcd.TestKit.RawHttp;

namespace Netcd.Transport.Tests;

/// <summary>Tests this transport against Debian's etcd 3.4.23: in one cluster with it, and by comparing their responses.</summary>
[Trait("Tier", "Integration")]
public sealed partial class RealEtcdTests
{
    [Fact]
    public async Task A_real_etcd_leader_commits_with_responses_from_this_transport()
    {
        await using var cluster = await TwoMemberCluster.StartAsync();
        var log = cluster.Host.Log;
        await Poll.UntilAsync("both streams are up in both directions", () => AreStreamsUp(log));

        // Once the streams are up, all messages use them, and appends use the compact form.
        for (var i = 0; i < 20; i++)
        {
            Assert.NotNull(await cluster.TryPutAsync());
        }

        Assert.True(cluster.Peer.HasSeen(MessageType.Append));
        await Poll.UntilAsync("a heartbeat has come, which may be later", () => cluster.Peer.HasSeen(MessageType.Heartbeat));
        Assert.NotNull(cluster.Host.Transport.ActiveSince(cluster.EtcdId));
        var leader = await cluster.Etcd.GetAsync("/v2/stats/leader");
        Assert.Contains($"\"{cluster.Host.Options.Id}\":{{\"latency\"", leader.Body, StringComparison.Ordinal);
        Assert.True(cluster.Host.Transport.Statistics.Received.Count >= 20);
        Assert.False(log.Has("does not speak") || log.Has("bug in netcd"), log.All);
    }

    [Fact]
    public async Task Every_validation_of_the_peer_port_responds_byte_for_byte_as_etcd_does()
    {
        await using var cluster = await TwoMemberCluster.StartAsync();
        var removed = await AddAndRemoveMemberAsync(cluster);
        var receiver = new RecordingReceiver { Removed = [removed] };
        await using var twin = await PeerHost.StartAsync(
            cluster.Host.Options with { Id = cluster.EtcdId, PeerUrls = [PeerHost.NewUrl()] }, receiver);
        twin.Transport.AddPeer(cluster.Host.Options.Id, [PeerHost.NewUrl()]);

        foreach (var (name, request) in PeerRequests.All(cluster.Host.Options, cluster.EtcdId, removed))
        {
            var real = await SendAsync(cluster.Etcd.Options.PeerPort, request);
            var ours = await SendAsync(twin.Port, request);
            Assert.Equal($"{name}\n{real}", $"{name}\n{ours}");
        }
    }

    private static bool AreStreamsUp(RecordingLog log) =>
        log.Has("(stream Message reader)") && log.Has("(stream MsgApp v2 reader)")
        && log.Has("(stream Message writer)") && log.Has("(stream MsgApp v2 writer)");

    private static async Task<MemberId> AddAndRemoveMemberAsync(TwoMemberCluster cluster)
    {
        var added = await cluster.Etcd.SendAsync(RawRequest.Create(
            "POST", "/v2/members", [("Content-Type", "application/json")], """{"peerURLs":["http://127.0.0.1:1"]}"""));
        Assert.True(added.Status == 201, added.Body);
        using var json = JsonDocument.Parse(added.Body);
        var id = json.RootElement.GetProperty("id").GetString() ?? "";

        // etcd 3.4 responds before its Raft has learned that the addition is applied, and until then it drops the next change of
        // members in silence. Raft has learned it once a later entry is applied.
        Assert.NotNull(await cluster.TryPutAsync());
        var removal = await cluster.Etcd.SendAsync(RawRequest.Create("DELETE", $"/v2/members/{id}", headers: [], body: null));
        Assert.True(removal.Status == 204, removal.Body);
        return new MemberId(Convert.ToUInt64(id, fromBase: 16));
    }

    /// <summary>Returns the response head and, unless it is an endless stream, the body. Masks values that depend on the time.</summary>
    private static async Task<string> SendAsync(int port, RawRequest request)
    {
        using var connection = await RawConnection.OpenAsync(port);
        await connection.SendAsync(request.Bytes);
        var head = await connection.ReadHeadAsync();
        var isStream = head.Status == 200 && head.Header("Transfer-Encoding") == "chunked";
        var isTruncated = head.Status == 500; // The end of its body is missing.
        var body = isStream ? "(stream)"
            : isTruncated ? await connection.ReadToEndAsync()
            : (await connection.ReadBodyAsync(head, request.Method)).Body;
        var headers = head.Headers.Select(header => header.Name == "Date" ? "Date: D"
            : header.Name == "Content-Length" && body.Contains("\"Now\"", StringComparison.Ordinal) ? "Content-Length: N"
            : $"{header.Name}: {header.Value}");
        return string.Join('\n', [head.StatusLine, .. headers, NowText().Replace(body, "\"Now\":T")]);
    }

    [GeneratedRegex("\"Now\":\"[0-9T:.-]*Z\"")]
    private static partial Regex NowText();
}
