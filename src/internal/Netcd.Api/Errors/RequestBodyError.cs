using Netcd.Http;

namespace Netcd.Api.Errors;

/// <summary>Describes why a request body could not be read.</summary>
public static class RequestBodyError
{
    /// <summary>The maximum size of an unused body that is read and discarded.</summary>
    private const int DrainBytesMax = 10 * 1024 * 1024;

    /// <summary>Returns the error message, or null if the body is complete.</summary>
    /// <param name="body">The result of reading the body.</param>
    /// <param name="bytesMax">The size limit of the read.</param>
    public static string? Of(RequestBody body, int bytesMax) => body.Status switch
    {
        BodyStatus.Complete => null,
        BodyStatus.TooLarge => $"http: request body too large: the limit is {bytesMax} bytes",
        BodyStatus.Failed => body.Error ?? "unexpected EOF",
        _ => throw new InvalidOperationException($"A body cannot end {body.Status}."),
    };

    /// <summary>Reads and discards an unused body. Returns the error message, or null if the body is complete.</summary>
    public static async ValueTask<string?> DrainAsync(HttpExchange exchange) =>
        Of(await exchange.DiscardBodyAsync(DrainBytesMax), DrainBytesMax);
}
