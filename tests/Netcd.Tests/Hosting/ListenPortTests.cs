using System.Net;
using System.Net.Sockets;
using Netcd.Configuration;
using Netcd.Host.Ports;
using Netcd.Host.Tls;
using Netcd.Http.Accepting;
using Netcd.TestKit.Processes;

namespace Netcd.Tests.Hosting;

public sealed class ListenPortTests : IDisposable
{
    private const string Flag = "--listen-client-urls";

    private readonly List<ListenPorts> _servers = [];

    public void Dispose() => _servers.ForEach(ports => ports.Dispose());

    [Theory]
    [InlineData("http://127.0.0.1:0", "127.0.0.1")]
    [InlineData("http://localhost:0", "127.0.0.1")] // As in Go: IPv4 first.
    public void It_listens_on_the_address_of_the_URL(string url, string address)
    {
        var port = Assert.Single(Open(url));

        Assert.Equal(IPAddress.Parse(address), ((IPEndPoint)port.EndPoint).Address);
        using var client = Connect(port.EndPoint);
        Assert.True(client.Connected); // The connection waits in the backlog, although nothing accepts yet.
    }

    [Fact]
    public void The_wildcard_address_accepts_loopback_connections()
    {
        var port = Assert.Single(Open("http://0.0.0.0:0"));

        using var client = Connect(new IPEndPoint(IPAddress.Loopback, PortOf(port)));
        Assert.True(client.Connected);
    }

    [Fact]
    public void Accepted_connections_have_TCP_keep_alive()
    {
        var port = Assert.Single(Open("http://127.0.0.1:0"));
        using var client = Connect(port.EndPoint);
        using var accepted = port.Socket.Accept();

        Assert.Equal(1, accepted.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        Assert.Equal(30, accepted.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime));
        Assert.Equal(30, accepted.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval));
    }

    /// <summary>URLs with the same port, and how they are grouped by socket.</summary>
    public static TheoryData<string, string> SharedPorts => new()
    {
        { "http://127.0.0.1:{0},http://localhost:{0}", "http://127.0.0.1:{0} http://localhost:{0}" },
        { "http://127.0.0.1:{0},https://127.0.0.1:{0}", "http://127.0.0.1:{0} https://127.0.0.1:{0}" },
        { "http://127.0.0.1:{0},http://0.0.0.0:{0}", "http://0.0.0.0:{0} http://127.0.0.1:{0}" },
        { "http://[::1]:{0},http://0.0.0.0:{0}", "http://0.0.0.0:{0} http://[::1]:{0}" },
        { "http://127.0.0.1:{0},http://127.0.0.2:{0}", "http://127.0.0.1:{0}|http://127.0.0.2:{0}" },
    };

    [Theory, MemberData(nameof(SharedPorts))]
    public void URLs_with_overlapping_addresses_share_a_socket(string urls, string expected)
    {
        var number = $"{FreePorts.Take()}";

        var ports = Open(urls.Replace("{0}", number));

        Assert.Equal(
            expected.Replace("{0}", number), string.Join('|', ports.Select(port => string.Join(' ', port.Urls))));
    }

    [Fact]
    public void Plain_HTTP_on_one_address_is_not_merged_into_a_TLS_wildcard()
    {
        var port = FreePorts.Take();

        Assert.Equal(
            $"listen tcp [::]:{port}: bind: address already in use (by this server itself, which listens on "
            + $"http://127.0.0.1:{port}: give https://0.0.0.0:{port} in {Flag} another port)",
            Assert.Throws<ListenException>(() => Open($"https://0.0.0.0:{port},http://127.0.0.1:{port}")).Message);
    }

    [Fact]
    public void A_port_in_use_is_reported_as_in_Go_and_releases_the_others()
    {
        using var first = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        first.Bind(new IPEndPoint(IPAddress.Loopback, port: 0));
        first.Listen();

        Assert.Equal(
            $"listen tcp {first.LocalEndPoint}: bind: address already in use " +
            "(stop the process that listens there or change --listen-client-urls)",
            Assert.Throws<ListenException>(() => Open($"http://127.0.0.1:0,http://{first.LocalEndPoint}")).Message);
    }

    [Fact]
    public void A_non_local_address_is_reported_as_in_Go() =>
        Assert.Equal(
            "listen tcp 192.0.2.77:2379: bind: cannot assign requested address " +
            "(give an address of this machine in --listen-client-urls)",
            Assert.Throws<ListenException>(() => Open("http://192.0.2.77:2379")).Message);

    [Fact]
    public void An_unresolvable_name_is_reported_as_in_Go() =>
        Assert.Equal(
            "listen tcp: lookup no-such-host.invalid: no such host " +
            "(give a name that resolves or an address in --listen-client-urls)",
            Assert.Throws<ListenException>(() => Open("http://no-such-host.invalid:2379")).Message);

    [Fact]
    public void A_stale_socket_file_is_replaced()
    {
        var name = $"netcd-test:{FreePorts.Take()}"; // In the working directory, as with etcd.
        using (var killed = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified))
        {
            killed.Bind(new UnixDomainSocketEndPoint(Path.GetFullPath(name)));
            File.Move(name, name + ".kept", overwrite: true); // Closing the socket would delete the file.
        }

        File.Move(name + ".kept", name, overwrite: true);

        var port = Assert.Single(Open($"unix://{name},unixs://{name}"));

        Assert.True(port.ServesHttp && port.ServesHttps);
        using (var client = Connect(port.EndPoint))
        {
            Assert.True(client.Connected);
        }

        Assert.StartsWith(
            $"listen unix {name}: bind: address already in use ",
            Assert.Throws<ListenException>(() => Open($"unix://{name}")).Message, StringComparison.Ordinal);
        port.Socket.Dispose();
        Assert.False(File.Exists(name));
    }

    internal static void Open(ListenPorts ports, string urls, ITlsSource? tls, PortKind kind = PortKind.Client)
    {
        Assert.True(HostUrlList.Read(urls, out var list, out _));
        ports.Open(kind, list.Urls, Flag, tls);
    }

    /// <summary>Opens the URLs in a new <see cref="ListenPorts"/>, as a separate server would.</summary>
    private IReadOnlyList<ListenPort> Open(string urls)
    {
        _servers.Add(new ListenPorts(ListenSocket.Open));
        Open(_servers[^1], urls, tls: null);
        return _servers[^1][PortKind.Client];
    }

    private static Socket Connect(EndPoint endPoint)
    {
        var client = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Unspecified);
        client.Connect(endPoint);
        return client;
    }

    private static int PortOf(ListenPort port) => ((IPEndPoint)port.EndPoint).Port;
}
