using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.AspNetCore.Http;
using Netcd.Http.Accepting;
using Netcd.Http.Connections;
using Netcd.Http.Http2;
using Netcd.Http.Tests.Bridging;
using Netcd.Platform;

namespace Netcd.Http.Tests.Http2;

public sealed class Http2SlicesTests
{
    [Fact]
    public async Task A_slice_is_the_smaller_window_of_the_stream_and_the_connection_and_a_small_rest()
    {
        var streams = Channel.CreateUnbounded<HttpContext>();
        await using var host = await BridgeHost.StartAsync(async call =>
        {
            await call.Response.Body.WriteAsync(new byte[ushort.MaxValue]);
            streams.Writer.TryWrite(call);
            await streams.Reader.Completion;
        });
        using var client = await RawHttp2Client.ConnectAsync(host.PlainHttp2Url);
        await client.OpenAsync(streamId: 1);
        for (var received = 0; received < ushort.MaxValue;)
        {
            received += (await client.ReadUntilAsync(RawHttp2Client.Data)).Length;
        }

        var stream = await streams.Reader.ReadAsync();

        Assert.Equal(0, await MeasureAfterUpdateAsync(streamId: 1, kibibytes: 8));
        Assert.Equal(5 << 10, await MeasureAfterUpdateAsync(streamId: 0, kibibytes: 5));
        Assert.Equal(8 << 10, await MeasureAfterUpdateAsync(streamId: 0, kibibytes: 5));
        streams.Writer.Complete();

        async Task<int> MeasureAfterUpdateAsync(int streamId, int kibibytes)
        {
            await client.SendAsync(RawHttp2Client.WindowUpdate, flags: 0, streamId, [0, 0, (byte)(kibibytes << 2), 0]);
            Assert.Null(await client.PingAsync());
            return Http2Slices.Measure(stream) - Slices.BytesMin;
        }
    }

    [Fact]
    public void A_socket_takes_what_it_reports_as_free()
    {
        using var listener = ListenSocket.Open(new IPEndPoint(IPAddress.Loopback, port: 0));
        using var sender = new Socket(SocketType.Stream, ProtocolType.Tcp) { SendBufferSize = 64 << 10 };
        sender.Connect(listener.LocalEndPoint!);
        sender.Blocking = false;
        Assert.Equal(OperatingSystem.IsLinux(), SocketSendBuffer.MeasureFree(sender) > 0);

        while (SocketSendBuffer.MeasureFree(sender) is > Slices.BytesMin and var freeBytes)
        {
            Assert.Equal(freeBytes, sender.Send(new byte[freeBytes]));
        }
    }
}
