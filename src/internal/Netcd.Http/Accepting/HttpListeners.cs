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
/// Accepts connections on sockets that are already listening and passes each to a handler. Uses Kestrel without its HTTP layer: the
/// handler terminates the connection pipeline.
/// </summary>
public sealed class HttpListeners : IAsyncDisposable
{
    /// <summary>The grace period for requests at shutdown. Those still running after it are aborted.</summary>
    private static readonly TimeSpan StopTimeMax = TimeSpan.FromMilliseconds(500);

    private readonly Dictionary<EndPoint, Socket> _sockets = [];
    private readonly KestrelServer _server;
    private readonly KestrelServerOptions _options = new() { ApplicationServices = new NoServices() };

    /// <param name="limit">Limits the connections.</param>
    /// <param name="loggers">The log.</param>
    /// <param name="blockBytes">How much to receive at once; null for little. Each connection with unread bytes holds that much.</param>
    public HttpListeners(ConnectionLimit limit, ILoggerFactory loggers, int? blockBytes = null)
    {
        var options = new SocketTransportOptions
        {
            Backlog = ListenSocket.Backlog,
            IOQueueCount = 0, // Use the thread pool directly: requests never block its threads, and this saves a thread hop.
            UnsafePreferInlineScheduling = true,
            CreateBoundListenSocket = endPoint => _sockets[endPoint],
        };
        if (blockBytes is { } bytes && !new SocketBlocks(bytes).TryUseIn(options))
        {
            HttpLog.UnknownInternals(loggers.CreateLogger<HttpListeners>(), "Kestrel's sockets", Environment.Version);
        }

        var transport = new SocketTransportFactory(Options.Create(options), loggers);
        _server = new KestrelServer(
            Options.Create(_options), new LimitedListenerFactory(transport, limit, loggers), loggers);
    }

    /// <summary>
    /// Takes ownership of a listening socket and routes its connections to <paramref name="handler"/>. Call it before starting.
    /// </summary>
    public void Add(Socket socket, ConnectionHandler handler)
    {
        var endPoint = socket.LocalEndPoint ?? throw new ArgumentException("The socket is not bound.", nameof(socket));
        SocketThreads.CompleteInline(socket);
        _sockets.Add(endPoint, socket);
        _options.Listen(endPoint, listen => listen.Run(handler.OnConnectedAsync));
    }

    /// <summary>Starts accepting. Does nothing if there are no sockets, since Kestrel would bind a default address.</summary>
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

    /// <summary>Never called: the connection handlers terminate the pipeline.</summary>
    private sealed class NoApplication : IHttpApplication<IFeatureCollection>
    {
        public IFeatureCollection CreateContext(IFeatureCollection contextFeatures) => contextFeatures;

        public Task ProcessRequestAsync(IFeatureCollection context) => Task.CompletedTask;

        public void DisposeContext(IFeatureCollection context, Exception? exception)
        {
        }
    }
}
