using System.Text;
using Netcd.GoText;
using Netcd.Http;

namespace Netcd.Api.Errors;

/// <summary>
/// Writes errors in the format of all endpoints except <c>/v2/keys</c>: <c>{"message":"..."}</c> without a trailing newline.
/// </summary>
public static class JsonErrorResponse
{
    public static void Write(HttpExchange exchange, int statusCode, string message) =>
        WriteBytes(exchange, statusCode, Encoding.UTF8.GetBytes(message));

    /// <summary>Writes a message that echoes client input, which may not be valid UTF-8.</summary>
    public static void WriteBytes(HttpExchange exchange, int statusCode, ReadOnlySpan<byte> message)
    {
        ArgumentNullException.ThrowIfNull(exchange);
        exchange.StatusCode = statusCode;
        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        var json = new GoJsonWriter(exchange.Body);
        json.Raw("{\"message\":"u8);
        json.Text(message);
        json.Raw("}"u8);
        json.Flush();
    }
}
