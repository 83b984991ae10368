using System.Net.Sockets;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Netcd.Hosting;
using Netcd.TestKit.Logging;
using Netcd.TestKit.Processes;

namespace Netcd.Tests.Hosting;

public sealed class SystemdNotificationTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public async Task Readiness_is_sent_to_the_notify_socket()
    {
        var path = _directory.Child("notify");
        using var socket = new Socket(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        socket.Bind(new UnixDomainSocketEndPoint(path));

        SystemdNotification.SendReady(path, NullLogger.Instance);

        var received = new byte[64];
        Assert.Equal("READY=1", Encoding.ASCII.GetString(received, 0, await socket.ReceiveAsync(received)));
    }

    [Theory]
    [InlineData("")]
    [InlineData(null)]
    public void Without_a_socket_nothing_is_sent(string? path)
    {
        var logger = new LineLogger();

        SystemdNotification.SendReady(path, logger);

        Assert.Empty(logger.Lines);
    }

    [Theory]
    [InlineData("/no/such/socket")]
    [InlineData("/a/name/that/is/longer/than/any/socket/can/have/01234567890123456789012345678901234567890123456789012345678901234567890"
        + "1234567890")]
    public void An_invalid_socket_is_logged(string path)
    {
        var logger = new LineLogger();

        SystemdNotification.SendReady(path, logger);

        Assert.Contains("failed to notify systemd", Assert.Single(logger.Lines), StringComparison.Ordinal);
    }
}
