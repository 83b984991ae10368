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
    private const string Connected = "etcd_server_id{server_id=\"1\"} 1\netcd_network_active_peers{Local=\"1\",Remote=\"2\"} 1\n";

    [Theory]
    [InlineData("", "hangs", false)]
    [InlineData("", "is gone", false)]
    [InlineData("", "responds", true)]
    [InlineData("", "refuses the handshake", true)]
    [InlineData("netcd_disk_damaged 0\n", "is gone", true)] // A netcd member notices a hung peer by itself.
    public async Task A_member_that_an_etcd_counts_as_connected_runs_unless_it_is_silent(string metrics, string peer, bool isRunning)
    {
        await using var contact = new MockServer(_ => (200, Connected + metrics));
        await using var listening = new MockServer(_ => peer == "hangs" ? null : (200, ""));
        var scheme = peer == "refuses the handshake" ? "https" : "http";
        var url = $"{scheme}://127.0.0.1:{(peer == "is gone" ? FreePorts.Take() : listening.Url.Port)}";
        using var client = new RejoinClient(contact.Url, CreateTls(), login: null, electionTimeout: TimeSpan.FromSeconds(1));
        using var inquiry = new ClusterInquiry(TimeSpan.FromSeconds(1), TimeProvider.System, NullLoggerFactory.Instance, tls: null);
        var member = new RemoteMember { Id = new MemberId(2), Name = "n2", PeerUrls = [url] };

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

    /// <summary>Responds to one request on each connection. A null response makes it hang.</summary>
    private sealed class MockServer : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stopping = new();
        private readonly TcpListener _listener;
        private readonly Task _serving;

        public MockServer(Func<string, (int Status, string Body)?> respond)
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

        private async Task ServeAsync(Func<string, (int Status, string Body)?> respond)
        {
            var request = new byte[16 * 1024];
            while (true)
            {
                using var connection = await _listener.AcceptSocketAsync(_stopping.Token);
                var length = await connection.ReceiveAsync(request, _stopping.Token);
                if (respond(Encoding.ASCII.GetString(request, index: 0, length)) is var (status, body))
                {
                    var response = $"HTTP/1.1 {status} X\r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}";
                    await connection.SendAsync(Encoding.ASCII.GetBytes(response), _stopping.Token);
                }
                else
                {
                    await Task.Delay(Timeout.InfiniteTimeSpan, _stopping.Token);
                }
            }
        }
    }
}
