using Netcd.Api.Errors;
using Netcd.Http;
using Netcd.Http.Forms;

namespace Netcd.Api.V2.Keys;

/// <summary>Reads the parameters of a v2 keys request from its body and query, as Go's <c>ParseForm</c> does.</summary>
internal static class V2FormReader
{
    private const int BodyBytesMax = 10 * 1024 * 1024;

    /// <summary>Returns whether the body is parsed. Only that of PUT and POST is.</summary>
    public static bool MayHaveBody(HttpExchange exchange) => exchange.Method is RequestMethod.Put or RequestMethod.Post;

    /// <summary>Parses the body, and returns Go's error message or null. A body that is not a form is discarded.</summary>
    public static async ValueTask<string?> ReadBodyAsync(HttpExchange exchange, V2Form form)
    {
        if (!IsForm(exchange.ContentType, out var problem))
        {
            return problem ?? await RequestBodyError.DrainAsync(exchange);
        }

        var body = await exchange.ReadBodyAsync(BodyBytesMax);
        return problem ?? body.Status switch
        {
            BodyStatus.Complete => Read(body.Bytes.Span, form),
            BodyStatus.TooLarge => $"http: POST too large: the limit is {BodyBytesMax} bytes",
            BodyStatus.Failed => body.Error,
            _ => throw new InvalidOperationException($"A body cannot end {body.Status}."),
        };
    }

    /// <summary>Parses the query, and returns Go's error message or null.</summary>
    public static string? ReadQuery(HttpExchange exchange, V2Form form) => Read(exchange.RawQuery, form);

    private static bool IsForm(ReadOnlySpan<byte> contentType, out string? problem)
    {
        problem = null;
        if (contentType.IsEmpty)
        {
            return false;
        }

        if (contentType.SequenceEqual("application/x-www-form-urlencoded"u8))
        {
            return true;
        }

        var type = MediaType.Parse(contentType);
        problem = type.Error;
        return type.Name == "application/x-www-form-urlencoded";
    }

    private static string? Read(ReadOnlySpan<byte> text, V2Form form)
    {
        var reader = new FormReader(text);
        while (reader.Read())
        {
            form.AddIfAbsent(reader.Name, reader.Value);
        }

        return reader.Error;
    }
}
