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
    public async Task Only_a_few_slices_at_a_time_go_beyond_the_window()
    {
        const int Bytes = 10_000;
        var large = new LargeSlices(bytesMax: LargeSlices.BufferBytes);
        var taken = new TaskCompletionSource<(int Bytes, bool HasSecond)>();
        var (isWindowUsed, isRead) = (new TaskCompletionSource(), new TaskCompletionSource());
        var isFreeAgain = new TaskCompletionSource<bool>();
        await using var host = await BridgeHost.StartAsync(async call =>
        {
            await call.Response.Body.WriteAsync(new byte[ushort.MaxValue]);
            await isWindowUsed.Task;
            using (var slice = large.TryTake(call, Bytes)!)
            {
                slice.GetSpan()[..Bytes].Fill(7);
                slice.Advance(Bytes);
                slice.Commit();
                taken.SetResult((slice.Bytes, large.TryTake(call, Bytes) is not null));
                await call.Response.BodyWriter.FlushAsync();
            }

            await isRead.Task;
            isFreeAgain.SetResult(large.TryTake(call, Bytes) is not null);
        });
        using var client = await RawHttp2Client.ConnectAsync(host.PlainHttp2Url);
        await client.OpenAsync(streamId: 1);
        for (var received = 0; received < ushort.MaxValue;)
        {
            received += (await client.ReadUntilAsync(RawHttp2Client.Data)).Length;
        }

        isWindowUsed.SetResult();
        Assert.Equal((Bytes, false), await taken.Task);
        await client.SendAsync(RawHttp2Client.WindowUpdate, flags: 0, streamId: 0, [0, 1, 0, 0]);
        await client.SendAsync(RawHttp2Client.WindowUpdate, flags: 0, streamId: 1, [0, 1, 0, 0]);

        Assert.Equal(Enumerable.Repeat((byte)7, Bytes), await client.ReadUntilAsync(RawHttp2Client.Data));
        isRead.SetResult();
        Assert.True(await isFreeAgain.Task);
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
