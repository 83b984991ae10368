using System.Net;
using System.Net.Sockets;
using Netcd.SharedSource;
using Netcd.TestKit.Processes;

namespace Netcd.Client.Tests.Connections;

public sealed class TcpConnectorTests
{
    [Fact]
    public async Task Silent_and_refusing_addresses_do_not_hide_a_later_one()
    {
        using var silent = await BlackHoleHost.StartAsync();
        using var listener = new TcpListener(FreeAddress());
        listener.Start();
        var live = (IPEndPoint)listener.LocalEndpoint;

        // Shorter than the two minutes for which the kernel repeats a SYN.
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        using var socket = await TcpConnector.ConnectAsync([AddressOf(silent), FreeAddress(), live], source: null, timeout.Token);

        Assert.Equal(live.Port, ((IPEndPoint)socket.RemoteEndPoint!).Port);
    }

    [Fact]
    public async Task A_host_whose_addresses_all_refuse_is_reported_as_refusing()
    {
        var failure = await Assert.ThrowsAsync<SocketException>(
            () => TcpConnector.ConnectAsync([FreeAddress(), FreeAddress()], source: null, CancellationToken.None));

        Assert.Equal(SocketError.ConnectionRefused, failure.SocketErrorCode);
    }

    [Fact]
    public async Task A_cancellation_ends_all_attempts()
    {
        using var silent = await BlackHoleHost.StartAsync();
        using var stop = new CancellationTokenSource();
        var connecting = TcpConnector.ConnectAsync([AddressOf(silent), AddressOf(silent)], source: null, stop.Token);

        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => connecting);
    }

    private static IPEndPoint FreeAddress() => new(IPAddress.Loopback, FreePorts.Take());

    private static IPEndPoint AddressOf(BlackHoleHost host) => new(IPAddress.Loopback, new Uri(host.Url).Port);
}
