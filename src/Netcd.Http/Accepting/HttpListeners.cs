using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Netcd.Http.Accepting;

/// <summary>
/// Accepts connections on sockets that listen already and hands each to a handler. It is Kestrel without its HTTP: the
/// handler is the end of the pipeline.
/// </summary>
public sealed class HttpListeners : IAsyncDisposable
{
    /// <summary>How long requests may take to end once the server stops; what still waits then is cut off.</summary>
    private static readonly TimeSpan StopTimeMax = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<EndPoint, Socket> _sockets = [];
    private readonly KestrelServer _server;
    private readonly KestrelServerOptions _options = new() { ApplicationServices = new NoServices() };

    public HttpListeners(ConnectionLimit limit, ILoggerFactory loggers)
    {
        var transport = new SocketTransportFactory(
            Options.Create(new SocketTransportOptions
            {
                Backlog = ListenSocket.WaitingConnectionsMax,
                IOQueueCount = 0, // Straight on the pool: requests never block its threads, and a hop less is faster.
                UnsafePreferInlineScheduling = true,
                CreateBoundListenSocket = endPoint => _sockets[endPoint],
            }),
            loggers);
        _server = new KestrelServer(
            Options.Create(_options), new LimitedListeners(transport, limit, loggers), loggers);
    }

    /// <summary>Takes over a socket that listens, whose connections <paramref name="handler"/> gets; before the start only.</summary>
    public void Add(Socket socket, ConnectionHandler handler)
    {
        var endPoint = socket.LocalEndPoint ?? throw new ArgumentException("The socket is not bound.", nameof(socket));
        _sockets.Add(endPoint, socket);
        _options.Listen(endPoint, listen => listen.Run(handler.OnConnectedAsync));
    }

    /// <summary>Begins to accept; without sockets it does nothing, whereas Kestrel would open one of its own choice.</summary>
    public Task StartAsync(CancellationToken cancellationToken) => _sockets.Count > 0
        ? _server.StartAsync(new NoApplication(), cancellationToken)
        : Task.CompletedTask;

    public async Task StopAsync()
    {
        using var deadline = new CancellationTokenSource(StopTimeMax);
        await _server.StopAsync(deadline.Token);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _server.Dispose();
    }

    /// <summary>Never reached: connections end in their handler.</summary>
    private sealed class NoApplication : IHttpApplication<IFeatureCollection>
    {
        public IFeatureCollection CreateContext(IFeatureCollection contextFeatures) => contextFeatures;

        public Task ProcessRequestAsync(IFeatureCollection context) => Task.CompletedTask;

        public void DisposeContext(IFeatureCollection context, Exception? exception)
        {
        }
    }
}
