using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.Raft;
using Netcd.TestKit.Processes;
using Netcd.TestKit.Time;

namespace Netcd.Transport.Tests;

/// <summary>Tests the failures of dialing a peer, and what is logged for the operator.</summary>
public sealed class DialTests
{
    private const string NotFoundPage = "HTTP/1.1 404 Not Found\r\nContent-Length: 19\r\n\r\n404 page not found\n";

    public static TheoryData<string, string> Responses => new()
    {
        { NotFoundPage, "if it is the member's client URL, give its peer URL instead" },
        { ErrorResponse(404, "error sender not found\n"), "peer b failed to find local node a" },
        { ErrorResponse(412, "cluster ID mismatch\n"), "cluster ID mismatch: remote[b]=77, local=c1" },
        { ErrorResponse(412, "cluster ID mismatch\n"), "was started with a wrong --initial-cluster or --initial-cluster-token" },
        { ErrorResponse(412, "incompatible version\n"), "the peer's version is 2.3.8 and the local one is 3.4.23" },
        { ErrorResponse(412, "to field mismatch\n"), "a member other than b listens there" },
        { ErrorResponse(410, "removed member\n"), "unhandled http status 410" }, // From another cluster, so it cannot remove this member.
        { ErrorResponse(500, "boom\n"), "unhandled http status 500" },
        { "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n", "is not a member of etcd 2.1 or later" },
        { "SSH-2.0-OpenSSH\r\n", "failed to dial b" },
        { "HTTP/1.1 200 OK\r\nX-Server-Version: 3.4.23\r\n\r\n\x7fgarbage", "does not speak etcd's peer protocol" },
    };

    [Theory]
    [MemberData(nameof(Responses))]
    public async Task A_dial_failure_is_logged_once(string response, string text)
    {
        using var server = new CannedResponseServer(response, closes: true);
        var receiver = new RecordingReceiver();
        await using var host = await PeerHost.StartAsync(
            PeerHost.OptionsOf(member: 0xa, PeerHost.NewUrl()), receiver);
        host.Transport.AddPeer(new MemberId(0xb), [server.Url]);
        await Poll.UntilAsync(
            "three dials have failed",
            () => Task.FromResult(host.Log.Has(text) && server.Connections > 5 ? "yes" : null),
            explain: () => host.Log.All);
        if (response.EndsWith("garbage", StringComparison.Ordinal))
        {
            // Its handshake is valid, so each dial makes it active until the garbage is read.
            await Poll.UntilAsync("the peer is inactive", () => host.Transport.ActiveSince(new MemberId(0xb)) is null);
        }
        else
        {
            Assert.Null(host.Transport.ActiveSince(new MemberId(0xb)));
        }

        Assert.False(receiver.IsOwnRemovalReported);
        Assert.InRange(host.Log.Count(text), 1, 4); // Once for each kind of connection to the peer.
    }

    [Fact]
    public async Task An_unresolvable_name_is_logged()
    {
        await using var host = await PeerHost.StartAsync(
            PeerHost.OptionsOf(member: 0xa, PeerHost.NewUrl()), new RecordingReceiver());
        host.Transport.AddPeer(new MemberId(0xb), ["http://no-such-host.invalid:2380"]);
        await Poll.UntilAsync("it is told", () => host.Log.Has("lookup no-such-host.invalid: no such host"));
    }

    [Fact]
    public async Task A_silent_stream_is_closed_after_five_seconds_and_redialed()
    {
        var clock = new TestClock(DateTimeOffset.UnixEpoch);
        using var server = new CannedResponseServer(
            "HTTP/1.1 200 OK\r\nX-Server-Version: 3.4.23\r\nTransfer-Encoding: chunked\r\n\r\n", closes: false);
        await using var host = await PeerHost.StartAsync(
            PeerHost.OptionsOf(member: 0xa, PeerHost.NewUrl()), new RecordingReceiver(), clock);
        host.Transport.AddPeer(new MemberId(0xb), [server.Url]);
        await Poll.UntilAsync("both streams are up", () => host.Log.Count("established") == 2);
        var (readTimeout, redialDelay) = (TimeSpan.FromSeconds(5), TimeSpan.FromMilliseconds(10));

        await clock.WaitForTimersAsync(readTimeout, count: 2);
        clock.Advance(readTimeout);
        await clock.WaitForTimersAsync(redialDelay, count: 2);
        Assert.True(host.Log.Has("i/o timeout"));
        clock.Advance(redialDelay);

        await clock.WaitForTimersAsync(readTimeout, count: 2);
        Assert.True(server.Connections >= 4);
    }

    private static string ErrorResponse(int status, string body) =>
        $"HTTP/1.1 {status} Whatever\r\nX-Etcd-Cluster-Id: 77\r\nX-Server-Version: 2.3.8\r\n"
        + $"Content-Length: {body.Length}\r\n\r\n{body}";

    /// <summary>Sends the same response to the first bytes of every connection.</summary>
    private sealed class CannedResponseServer : IDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, port: 0);
        private readonly byte[] _response;
        private readonly bool _closes;
        private int _connections;

        public CannedResponseServer(string response, bool closes)
        {
            (_response, _closes) = (Encoding.Latin1.GetBytes(response), closes);
            _listener.Start();
            Serving = ServeAsync();
        }

        public string Url => $"http://{_listener.LocalEndpoint}";

        public int Connections => _connections;

        private Task Serving { get; }

        public void Dispose() => _listener.Dispose();

        private async Task ServeAsync()
        {
            var open = new List<Socket>();
            try
            {
                while (true)
                {
                    var socket = await _listener.AcceptSocketAsync();
                    open.Add(socket);
                    Interlocked.Increment(ref _connections);
                    await socket.ReceiveAsync(new byte[4096]);
                    await socket.SendAsync(_response);
                    if (_closes)
                    {
                        socket.Shutdown(SocketShutdown.Both);
                    }
                }
            }
            catch (SocketException)
            {
                open.ForEach(socket => socket.Dispose());
            }
        }
    }
}
