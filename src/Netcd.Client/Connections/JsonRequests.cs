using System.Buffers;
using System.Text.Json;

namespace Netcd.Client.Connections;

/// <summary>Sends requests whose responses are small JSON documents (members, users, statistics) and parses them.</summary>
internal static class JsonRequests
{
    /// <summary>Sends a request and parses the response. Returns null if it has no body.</summary>
    /// <exception cref="NetcdException">The member rejected the request, or the response is not JSON.</exception>
    public static async Task<JsonDocument?> SendAsync(
        ClusterConnection cluster, ClusterRequest request, CancellationToken cancellationToken)
    {
        var response = await cluster.SendAsync(request, cancellationToken).ConfigureAwait(false);
        ResponseErrors.ThrowIfError(response, request);
        try
        {
            return response.Body.Length == 0 ? null : JsonDocument.Parse(response.Body);
        }
        catch (JsonException malformed)
        {
            throw Unexpected(malformed);
        }
    }

    /// <exception cref="NetcdException">The response lacks an expected field.</exception>
    public static T Read<T>(JsonDocument? json, Func<JsonElement, T> read)
    {
        try
        {
            return json is null ? throw new FormatException("The response is empty.") : read(json.RootElement);
        }
        catch (Exception malformed) when (malformed is KeyNotFoundException or InvalidOperationException or FormatException)
        {
            throw Unexpected(malformed);
        }
    }

    public static string Text(JsonElement json, string name) =>
        json.TryGetProperty(name, out var text) ? text.GetString() ?? "" : "";

    /// <summary>Reads an array of strings. Returns an empty array for null, which is how Go writes a nil slice.</summary>
    public static string[] Texts(JsonElement json, string name) =>
        json.TryGetProperty(name, out var list) && list.ValueKind == JsonValueKind.Array
            ? [.. list.EnumerateArray().Select(text => text.GetString() ?? "")]
            : [];

    public static ReadOnlyMemory<byte> Write(Action<Utf8JsonWriter> writeFields)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var json = new Utf8JsonWriter(buffer))
        {
            json.WriteStartObject();
            writeFields(json);
            json.WriteEndObject();
        }

        return buffer.WrittenMemory;
    }

    private static NetcdException Unexpected(Exception malformed) =>
        new("The response is not that of a netcd or etcd member; is the endpoint a client URL?", malformed);
}
