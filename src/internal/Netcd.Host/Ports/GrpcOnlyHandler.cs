using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server.Lifecycle;

namespace Netcd.Host.Ports;

/// <summary>Refuses HTTP requests on a client port that serves only gRPC.</summary>
internal sealed class GrpcOnlyHandler(ClientLockout? lockout) : IHttpHandler
{
    public ValueTask HandleAsync(HttpExchange exchange)
    {
        if (lockout is { IsActive: true })
        {
            TextPage.Write(exchange, statusCode: 404, lockout.Reason); // doctor cannot ask over gRPC.
        }
        else
        {
            TextPage.Write(exchange, statusCode: 404, "this port serves only gRPC: send HTTP requests to --listen-client-http-urls"u8);
        }

        return ValueTask.CompletedTask;
    }
}
