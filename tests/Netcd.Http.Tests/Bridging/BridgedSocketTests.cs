using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Netcd.Http.Bridging;

namespace Netcd.Http.Tests.Bridging;

/// <summary>WebSockets over HTTP/2 (RFC 8441).</summary>
public sealed class BridgedSocketTests
{
    [Fact]
    public async Task A_socket_is_aborted_when_its_client_stops_reading()
    {
        var clock = new ManualTime();
        await using var connection = new DefaultConnectionContext();
        using var client = new NonReadingClient();
        var context = new DefaultHttpContext();
        context.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget = "/";
        context.Features.Set<IHttpExtendedConnectFeature>(client);
        context.Features.Set<IHttpRequestLifetimeFeature>(client);
        context.Features.Set(new Http1Bridge(new Greeter(), connection, clock));

        var serving = Http1Bridge.Middleware(static _ => Task.CompletedTask)(context); // Runs synchronously up to the write to the client.
        Assert.False(serving.IsCompleted);
        clock.FireTimers();

        await serving.WaitAsync(TimeSpan.FromSeconds(20));
        Assert.True(client.IsAborted);
    }

    private sealed class Greeter : ConnectionHandler
    {
        public override async Task OnConnectedAsync(ConnectionContext connection) =>
            await connection.Transport.Output.WriteAsync("HTTP/1.1 101 Switching Protocols\r\n\r\nhello"u8.ToArray());
    }

    private sealed class NonReadingClient : MemoryStream, IHttpExtendedConnectFeature, IHttpRequestLifetimeFeature
    {
        private readonly Pipe _unread = new(new PipeOptions(pauseWriterThreshold: 1, resumeWriterThreshold: 1));

        public bool IsExtendedConnect => true;

        public string Protocol => "websocket";

        public CancellationToken RequestAborted { get; set; }

        public bool IsAborted { get; private set; }

        public ValueTask<Stream> AcceptAsync() => new(this);

        public void Abort() => IsAborted = true;

        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default) =>
            await _unread.Writer.WriteAsync(buffer, cancellationToken);
    }
}
