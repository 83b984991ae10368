using Netcd.Api.V3.Tests.SideBySide;
using Netcd.TestKit.Processes;

namespace Netcd.Api.V3.Tests.Connections;

/// <summary>Connections of gRPC on which nothing happens.</summary>
[Trait("Takes", "Long")]
public sealed class IdleConnectionTests : IDisposable
{
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    /// <summary>The server asks an idle client every second. One that did not wait for idle clients would end the connection by then.</summary>
    [Fact]
    public async Task They_are_kept_as_long_as_the_client_answers()
    {
        using var server = await V3Server.StartNetcdAsync(_directory.Child("data"), snapshotCount: 100, "--grpc-keepalive-interval", "1s");
        using var connection = await Http2Frames.ConnectAsync(server.ClientUrl);

        for (var pings = 0; pings < 3;)
        {
            var (type, flags, payload) = await connection.ReadAsync();
            Assert.NotEqual(Http2Frames.GoAway, type);
            if (type is Http2Frames.Settings or Http2Frames.Ping && flags != Http2Frames.Acknowledgement)
            {
                pings += type == Http2Frames.Ping ? 1 : 0;
                await connection.WriteAsync(type, Http2Frames.Acknowledgement, type == Http2Frames.Ping ? payload : []);
            }
        }
    }
}
