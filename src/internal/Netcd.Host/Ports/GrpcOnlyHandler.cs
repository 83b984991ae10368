using Netcd.Http;
using Netcd.Http.Responses;

namespace Netcd.Host.Ports;

/// <summary>Refuses HTTP requests on a client port that serves only gRPC.</summary>
internal sealed class GrpcOnlyHandler : IHttpHandler
{
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        TextPage.Write(exchange, statusCode: 404, "this port serves only gRPC: send HTTP requests to --listen-client-http-urls"u8);
        return ValueTask.CompletedTask;
    }
}
