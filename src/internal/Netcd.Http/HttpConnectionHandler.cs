using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;
using Netcd.Http.Connections;
using Netcd.Http.Requests;
using Netcd.Http.Responses;

namespace Netcd.Http;

/// <summary>Serves HTTP/1.1 and 1.0 on Kestrel connections, with the behavior of Go's net/http.</summary>
/// <remarks>
/// Host it with <c>listenOptions.Run(handler.OnConnectedAsync)</c>. When Kestrel stops, idle connections close at once and
/// <see cref="HttpExchange.Aborted"/> is cancelled for waiting requests.
/// </remarks>
public sealed class HttpConnectionHandler(
    IHttpHandler handler,
    TimeProvider timeProvider,
    ILogger<HttpConnectionHandler> logger,
    IRejectedConnectionListener? rejections = null,
    BodyAdmission? bodyMemory = null) : ConnectionHandler
{
    private readonly HttpServerContext _server = new(
        handler, new DateHeader(timeProvider), timeProvider, logger, rejections, bodyMemory);

    public override Task OnConnectedAsync(ConnectionContext connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        return new HttpConnection(_server, connection).RunAsync();
    }
}
