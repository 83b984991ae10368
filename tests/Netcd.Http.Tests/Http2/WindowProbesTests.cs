using System.Buffers;
using System.IO.Pipelines;
using Netcd.Http.Http2;

namespace Netcd.Http.Tests.Http2;

public sealed class WindowProbesTests
{
    private readonly Pipe _socket = new();
    private readonly SliceClock _time = new();
    private readonly WindowProbes _probes;

    public WindowProbesTests()
    {
        _probes = new WindowProbes(new BatchingOutput(_socket.Writer), _time);
        Assert.False(_probes.TryDelay()); // The first of a connection.
    }

    [Fact]
    public void Small_responses_share_one_ack()
    {
        Assert.True(_probes.TryDelay());
        _probes.OnSent(WindowProbes.SentBytesMax - 1);
        _probes.Tick();
        Assert.False(_socket.Reader.TryRead(out _));

        _probes.OnSent(bytes: 1);
        _probes.Tick();

        Assert.True(_socket.Reader.TryRead(out var sent));
        Assert.Equal(WindowProbes.Ack.ToArray(), sent.Buffer.ToArray());
    }

    [Fact]
    public void Neither_a_large_response_nor_a_quiet_connection_waits()
    {
        _probes.OnSent(WindowProbes.SentBytesMax);
        Assert.False(_probes.TryDelay());
        _time.Advance(slices: 2000); // 4 s.
        Assert.False(_probes.TryDelay());
    }

    [Fact]
    public async Task Every_probe_gets_its_ack_although_no_response_follows()
    {
        await using var host = await Bridging.BridgeHost.StartAsync();
        using var client = await RawHttp2Client.ConnectAsync(host.Http2Url);
        await client.PingAsync();
        for (var probe = 0; probe < 2; probe++)
        {
            await client.SendAsync(RawHttp2Client.Ping, flags: 0, streamId: 0, [.. WindowProbes.Probe[9..]]);
            var (type, flags, payload) = await client.ReadAsync();
            Assert.Equal(WindowProbes.Ack.ToArray(), (byte[])[0, 0, 8, type, flags, 0, 0, 0, 0, .. payload]);
        }
    }
}
