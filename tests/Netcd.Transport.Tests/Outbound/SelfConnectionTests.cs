using System.Net;
using System.Net.Sockets;
using Netcd.Transport.Outbound;

namespace Netcd.Transport.Tests.Outbound;

/// <summary>Tests TCP self-connections: dialing a closed port from that same port.</summary>
public sealed class SelfConnectionTests
{
    [Fact]
    public async Task A_self_connection_is_refused_and_releases_its_port()
    {
        using var dialer = new Socket(SocketType.Stream, ProtocolType.Tcp);
        dialer.Bind(new IPEndPoint(IPAddress.Loopback, port: 0));
        var itself = (IPEndPoint)dialer.LocalEndPoint!;
        await dialer.ConnectAsync(itself);
        Assert.Equal(dialer.LocalEndPoint, dialer.RemoteEndPoint);

        var refused = Assert.Throws<SocketException>(() => SelfConnection.ThrowIfSelfConnected(dialer));

        Assert.Equal(SocketError.ConnectionRefused, refused.SocketErrorCode);
        using var member = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        member.Bind(new IPEndPoint(IPAddress.Loopback, itself.Port));
        member.Listen();
    }

    [Fact]
    public async Task A_connection_to_another_socket_stays_open()
    {
        using var listener = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, port: 0));
        listener.Listen();
        using var dialer = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await dialer.ConnectAsync(listener.LocalEndPoint!);

        SelfConnection.ThrowIfSelfConnected(dialer);

        Assert.True(dialer.Connected);
    }
}
