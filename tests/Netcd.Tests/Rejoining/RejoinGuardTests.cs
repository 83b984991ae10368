using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Host.Ports;
using Netcd.Raft;
using Netcd.Rejoining;
using Netcd.TestKit.Processes;
using Netcd.Tests.Tls;
using Netcd.Tls;
using Netcd.Transport.Inquiry;

namespace Netcd.Tests.Rejoining;

/// <summary>Tests what --rejoin accepts as proof that a member runs, and that the cluster has a quorum.</summary>
public sealed class RejoinGuardTests
{
    private const string Connected = "etcd_network_active_peers{Local=\"1\",Remote=\"2\"} 1\n";
    private const string Leads = "etcd_server_is_leader 1\n";

    [Fact]
    public void A_new_label_does_not_hide_that_a_member_is_connected()
    {
        var metrics = "etcd_server_id{zone=\"a\",server_id=\"1\"} 1\netcd_network_active_peers{Remote=\"2\",zone=\"a\",Local=\"1\"} 1\n";

        Assert.True(PeerView.Parse(metrics, new MemberId(2)) is { Reporter: "1", IsConnected: true });
    }

    /// <summary>The contact is the etcd member 1, the member in question is 2, and this machine cannot reach its peer URL.</summary>
    [Theory]
    [InlineData("3", Leads, false, false)]
    [InlineData("3", Leads, true, true)]
    [InlineData("3", "", false, true)] // Followers do not talk to each other.
    [InlineData("9", Leads, false, true)] // Another cluster's leader is at that client URL.
    [InlineData("3", Leads + Connected + "netcd_disk_damaged 0\n", false, true)] // A netcd member notices a hung peer by itself.
    public async Task A_member_that_an_etcd_counts_as_connected_runs_unless_the_leader_hears_nothing_from_it(
        string otherId, string otherMetrics, bool hears, bool isRunning)
    {
        var bytes = 0;
        await using var other = new MockServer(_ => (200, $"etcd_server_id{{server_id=\"{otherId}\"}} 1\n{otherMetrics}"
            + $"etcd_network_peer_received_bytes_total{{From=\"2\"}} {(hears ? ++bytes : bytes)}\n"));
        await using var contact = new MockServer(request => request.Contains("/metrics ")
            ? (200, $"etcd_server_id{{server_id=\"1\"}} 1\n{Connected}")
            : (200, $$"""{"members":[{"id":"3","name":"n3","peerURLs":[],"clientURLs":["{{other.Url}}"]}]}"""));
        using var client = new RejoinClient(contact.Url, CreateTls(), login: null, electionTimeout: TimeSpan.FromSeconds(1));
        using var inquiry = new ClusterInquiry(TimeSpan.FromSeconds(1), TimeProvider.System, NullLoggerFactory.Instance, tls: null);
        var member = new RemoteMember { Id = new MemberId(2), Name = "n2", PeerUrls = [$"http://127.0.0.1:{FreePorts.Take()}"] };

        Assert.Equal(isRunning, await client.IsRunningAsync(member, inquiry, CancellationToken.None));
    }

    [Theory]
    [InlineData(404, 503, false)] // The key need not exist.
    [InlineData(500, 200, true)]
    [InlineData(401, 200, false)] // The login is that of v3's root.
    [InlineData(401, 503, true)]
    public async Task A_quorum_is_checked_over_v2_also_without_the_right_to_read(int ofRead, int ofProbe, bool lacksQuorum)
    {
        await using var contact = new MockServer(request => (request.Contains("/readyz/linearizable_read ") ? ofProbe : ofRead, ""));
        using var client = new V2RejoinClient(contact.Url, CreateTls(), login: null, Poll.Deadline);

        Assert.Equal(lacksQuorum, await client.LacksQuorumAsync(CancellationToken.None));
    }

    private static RejoinTls CreateTls()
    {
        var files = new TlsFileReloader(TestSettings.FromFlags().ClientTls, TimeProvider.System, NullLogger.Instance);
        return new RejoinTls(files, files, TimeProvider.System);
    }

    /// <summary>Responds to one request on each connection.</summary>
    private sealed class MockServer : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stopping = new();
        private readonly TcpListener _listener;
        private readonly Task _serving;

        public MockServer(Func<string, (int Status, string Body)> respond)
        {
            _listener = new TcpListener(IPAddress.Loopback, Url.Port);
            _listener.Start();
            _serving = ServeAsync(respond);
        }

        public HostUrl Url { get; } = new("http", "127.0.0.1", FreePorts.Take());

        public async ValueTask DisposeAsync()
        {
            await _stopping.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _serving);
            _listener.Dispose();
            _stopping.Dispose();
        }

        private async Task ServeAsync(Func<string, (int Status, string Body)> respond)
        {
            var request = new byte[16 * 1024];
            while (true)
            {
                using var connection = await _listener.AcceptSocketAsync(_stopping.Token);
                var length = await connection.ReceiveAsync(request, _stopping.Token);
                var (status, body) = respond(Encoding.ASCII.GetString(request, index: 0, length));
                var headers = $"Connection: close\r\nX-Etcd-Cluster-ID: 1\r\nContent-Length: {body.Length}";
                await connection.SendAsync(Encoding.ASCII.GetBytes($"HTTP/1.1 {status} X\r\n{headers}\r\n\r\n{body}"), _stopping.Token);
            }
        }
    }
}
