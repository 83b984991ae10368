using System.Text.Json;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Kubernetes;
using Netcd.Kubernetes.Showing;

namespace Netcd.Console.Values;

/// <summary>Turns the Kubernetes objects that the page sends into text. It reads no key, so it needs no permission. Thread-safe.</summary>
internal static class ObjectDecoding
{
    /// <summary>Two values of the largest size that an API server accepts.</summary>
    private const int BodyBytesMax = 6 * 1024 * 1024;

    /// <summary>One request is decoded at a time, which limits the memory and the processors that all of them take.</summary>
    private static readonly SemaphoreSlim Turn = new(initialCount: 1);

    /// <summary>The body is one value, which has this mod revision.</summary>
    public static ValueTask ShowAsync(HttpExchange exchange, long revision) => RespondAsync(
        exchange,
        value => [new EncodedValue(value).Decode(out var problem)?.ToYaml(revision, withManagedFields: false) ?? Comment(problem)]);

    /// <summary>The body is two values, of which the first has this length.</summary>
    public static ValueTask CompareAsync(HttpExchange exchange, long length) => RespondAsync(exchange, values =>
    {
        var split = (int)Math.Clamp(length, 0, values.Length);
        var compared = ComparedValues.Of(values[..split], values[split..], showsSecrets: false);
        return [compared.Before.ToText(), compared.After.ToText()];
    });

    private static string? Comment(string? problem) => problem is null ? null : $"# {problem}\n";

    /// <summary>The response is a JSON array with a text for each value, or null for one that is no object.</summary>
    private static async ValueTask RespondAsync(HttpExchange exchange, Func<ReadOnlyMemory<byte>, string?[]> decode)
    {
        exchange.MarkBodySecret();
        var body = await exchange.ReadBodyAsync(BodyBytesMax);
        if (body.Status != BodyStatus.Complete)
        {
            TextPage.Write(exchange, body.Status == BodyStatus.TooLarge ? 413 : 400, "The value is too large to show, or incomplete."u8);
            return;
        }

        await Turn.WaitAsync(exchange.Aborted);
        try
        {
            await Task.Yield(); // A socket thread must not compute for milliseconds.
            var texts = decode(body.Bytes);
            exchange.AddHeader("Content-Type"u8, "application/json"u8);
            exchange.AddHeader("Cache-Control"u8, "no-store"u8);
            using var json = new Utf8JsonWriter(exchange.Body);
            json.WriteStartArray();
            Array.ForEach(texts, json.WriteStringValue);
            json.WriteEndArray();
        }
        finally
        {
            Turn.Release();
        }
    }
}
