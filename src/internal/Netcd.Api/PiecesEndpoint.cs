using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Server.Options;

namespace Netcd.Api;

/// <summary>Serves <c>/netcd/pieces</c>, where a damaged member asks for revisions and entries. Thread-safe.</summary>
/// <remarks>It is the whole peer API of a member that is itself damaged, and cannot start yet.</remarks>
public sealed class PiecesEndpoint(PieceResponder respond) : IHttpHandler
{
    private const int BodyBytesMax = 1024;

    internal static ReadOnlySpan<byte> Path => "/netcd/pieces"u8;

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        if (!exchange.Path.SequenceEqual(Path))
        {
            TextPage.Write(exchange, statusCode: 503, "this member is damaged, and waits for its peers"u8);
        }
        else if (exchange.Method != RequestMethod.Post)
        {
            TextPage.MethodNotAllowed(exchange, "POST"u8);
        }
        else if (await exchange.ReadBodyAsync(BodyBytesMax) is { Status: BodyStatus.Complete } body
            && await respond(body.Bytes) is { } response)
        {
            exchange.AddHeader("Content-Type"u8, "application/protobuf"u8);
            exchange.Write(response);
        }
        else
        {
            TextPage.Write(exchange, statusCode: 412, "the request is not from a member of this cluster, or cannot be served now"u8);
        }
    }
}
