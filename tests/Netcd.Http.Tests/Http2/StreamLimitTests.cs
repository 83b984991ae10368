using Microsoft.AspNetCore.Http;
using Netcd.Http.Http2;
using Netcd.Http.Tests.Bridging;

namespace Netcd.Http.Tests.Http2;

public sealed class StreamLimitTests
{
    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);

    [Fact]
    public async Task The_limit_is_advertised_and_a_stream_beyond_it_is_refused()
    {
        await using var host = await BridgeHost.StartAsync(new Http2Options { MaxStreams = 2 }, HangAsync);
        using var client = await RawHttp2Client.ConnectAsync(host.PlainHttp2Url);
        Assert.Contains([0, 3, 0, 0, 0, 2], (await client.ReadUntilAsync(RawHttp2Client.Settings)).Chunk(6));

        await client.OpenAsync(streamId: 1);
        await client.OpenAsync(streamId: 3);
        await client.OpenAsync(streamId: 5);

        Assert.Equal([0, 0, 0, 7], await client.ReadUntilAsync(RawHttp2Client.Reset));
        _released.SetResult();
    }

    [Fact]
    public async Task A_stream_is_free_again_as_soon_as_the_client_has_seen_its_end()
    {
        await using var host = await BridgeHost.StartAsync(new Http2Options { MaxStreams = 1 });
        using var client = await RawHttp2Client.ConnectAsync(host.PlainHttp2Url);

        for (var i = 0; i < 100; i++)
        {
            Assert.Equal("gRPC", await client.RequestAsync(RawHttp2Client.Get("a", "/a")));
        }
    }

    [Fact]
    public async Task Calls_that_time_out_faster_than_their_handlers_end_leave_the_connection_open()
    {
        await using var host = await BridgeHost.StartAsync(new Http2Options { MaxStreams = 1 }, HangAsync);
        using var client = await RawHttp2Client.ConnectAsync(host.PlainHttp2Url);

        for (var stream = 1; stream < 600; stream += 2)
        {
            await client.OpenAsync(stream);
            await client.ReadUntilAsync(RawHttp2Client.Data);
            await client.SendAsync(RawHttp2Client.Reset, flags: 0, stream, [0, 0, 0, 8]);
        }

        Assert.Null(await client.PingAsync());
        _released.SetResult();
    }

    private async Task HangAsync(HttpContext call)
    {
        await call.Response.WriteAsync("begun");
        await _released.Task;
    }
}
