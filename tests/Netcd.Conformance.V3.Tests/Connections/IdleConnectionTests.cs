using Netcd.Conformance.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Connections;

/// <summary>Tests idle gRPC connections.</summary>
public sealed class IdleConnectionTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    /// <summary>
    /// The server pings an idle client every second. A server with an idle timeout would close the connection during these pings.
    /// </summary>
    [Fact]
    public async Task An_idle_connection_stays_open_while_the_client_acknowledges_pings()
    {
        using var server = await V3Server.StartNetcdAsync(_directory.Child("data"), snapshotCount: 100, "--grpc-keepalive-interval", "1s");
        using var connection = await Http2FrameConnection.ConnectAsync(server.ClientUrl);

        for (var pings = 0; pings < 3;)
        {
            var (type, flags, payload) = await connection.ReadAsync();
            Assert.NotEqual(Http2FrameConnection.GoAway, type);
            if (type is Http2FrameConnection.Settings or Http2FrameConnection.Ping && flags != Http2FrameConnection.Acknowledgement)
            {
                pings += type == Http2FrameConnection.Ping ? 1 : 0;
                await connection.WriteAsync(type, Http2FrameConnection.Acknowledgement, type == Http2FrameConnection.Ping ? payload : []);
            }
        }
    }
}
