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
    [InlineData("http://localhost:0", "127.0.0.1")] // As Go: IPv4 first.
    public void It_listens_on_the_address_of_the_URL(string url, string address)
    {
        var port = Assert.Single(Open(url));

        Assert.Equal(IPAddress.Parse(address), ((IPEndPoint)port.EndPoint).Address);
        using var client = Connect(port.EndPoint);
        Assert.True(client.Connected); // It waits in the queue although nobody accepts yet.
    }

    [Fact]
    public void Every_address_is_reached_by_any()
    {
        var port = Assert.Single(Open("http://0.0.0.0:0"));

        using var client = Connect(new IPEndPoint(IPAddress.Loopback, PortOf(port)));
        Assert.True(client.Connected);
    }

    [Fact]
    public void A_connection_is_kept_alive()
    {
        var port = Assert.Single(Open("http://127.0.0.1:0"));
        using var client = Connect(port.EndPoint);
        using var accepted = port.Socket.Accept();

        Assert.Equal(1, accepted.GetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive));
        Assert.Equal(30, accepted.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime));
        Assert.Equal(30, accepted.GetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval));
    }

    /// <summary>URLs of one port, and the URLs that lead to each place.</summary>
    public static TheoryData<string, string> Places => new()
    {
        { "http://127.0.0.1:{0},http://localhost:{0}", "http://127.0.0.1:{0} http://localhost:{0}" },
        { "http://127.0.0.1:{0},https://127.0.0.1:{0}", "http://127.0.0.1:{0} https://127.0.0.1:{0}" },
        { "http://127.0.0.1:{0},http://0.0.0.0:{0}", "http://0.0.0.0:{0} http://127.0.0.1:{0}" },
        { "http://[::1]:{0},http://0.0.0.0:{0}", "http://0.0.0.0:{0} http://[::1]:{0}" },
        { "http://127.0.0.1:{0},http://127.0.0.2:{0}", "http://127.0.0.1:{0}|http://127.0.0.2:{0}" },
    };

    [Theory, MemberData(nameof(Places))]
    public void URLs_of_one_place_share_a_port(string urls, string expected)
    {
        var number = $"{FreePorts.Take()}";

        var ports = Open(urls.Replace("{0}", number));

        Assert.Equal(
            expected.Replace("{0}", number), string.Join('|', ports.Select(port => string.Join(' ', port.Urls))));
    }

    [Fact]
    public void What_one_address_has_without_TLS_is_not_given_to_all()
    {
        var port = FreePorts.Take();

        Assert.Equal(
            $"listen tcp [::]:{port}: bind: address already in use (by this server itself, which listens on "
            + $"http://127.0.0.1:{port}: give https://0.0.0.0:{port} in {Flag} another port)",
            Assert.Throws<ListenException>(() => Open($"https://0.0.0.0:{port},http://127.0.0.1:{port}")).Message);
    }

    [Fact]
    public void A_port_in_use_is_told_in_the_words_of_Go_and_frees_the_others()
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
    public void An_address_of_another_machine_is_told_in_the_words_of_Go() =>
        Assert.Equal(
            "listen tcp 192.0.2.77:2379: bind: cannot assign requested address " +
            "(give an address of this machine in --listen-client-urls)",
            Assert.Throws<ListenException>(() => Open("http://192.0.2.77:2379")).Message);

    [Fact]
    public void A_name_that_does_not_resolve_is_told_in_the_words_of_Go() =>
        Assert.Equal(
            "listen tcp: lookup no-such-host.invalid: no such host " +
            "(give a name that resolves or an address in --listen-client-urls)",
            Assert.Throws<ListenException>(() => Open("http://no-such-host.invalid:2379")).Message);

    [Fact]
    public void A_socket_file_is_listened_on_even_if_a_killed_server_left_it()
    {
        var name = $"netcd-test:{FreePorts.Take()}"; // In the working directory, as with etcd.
        using (var killed = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified))
        {
            killed.Bind(new UnixDomainSocketEndPoint(Path.GetFullPath(name)));
            File.Move(name, name + ".kept", overwrite: true); // Closing it would take the file away.
        }

        File.Move(name + ".kept", name, overwrite: true);

        var port = Assert.Single(Open($"unix://{name},unixs://{name}"));

        Assert.True(port.SpeaksHttp && port.SpeaksHttps);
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

    internal static void Open(ListenPorts ports, string urls, ITlsSource? tls)
    {
        Assert.True(HostUrlList.Read(urls, out var list, out _));
        ports.Open(PortKind.Client, list.Urls, Flag, tls);
    }

    /// <summary>Listens as a server of its own.</summary>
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
