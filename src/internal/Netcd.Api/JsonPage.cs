using System.Buffers;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Netcd.Api.Clients;
using Netcd.Api.Debug;
using Netcd.Http;

namespace Netcd.Api;

/// <summary>Responds with JSON that netcd defines. JSON that etcd defines needs Go's bytes, and so <c>GoJsonWriter</c>.</summary>
internal static class JsonPage
{
    /// <summary>People read these pages, and none is part of an HTML page.</summary>
    private static readonly JsonWriterOptions Readable = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static void Write<T>(HttpExchange exchange, T page, JsonTypeInfo<T> type)
    {
        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        using (var writer = new Utf8JsonWriter(exchange.Body, Readable))
        {
            JsonSerializer.Serialize(writer, page, type);
        }

        exchange.Body.Write("\n"u8);
    }
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(ClientsPage))]
[JsonSerializable(typeof(UsagePage))]
[JsonSerializable(typeof(ScrubPage))]
internal sealed partial class PageJson : JsonSerializerContext;
