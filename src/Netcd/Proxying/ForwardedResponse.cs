using System.Text;
using Netcd.Http;

namespace Netcd.Proxying;

/// <summary>
/// Streams a member's response to the client, flushing as data arrives, so that a watch event does not wait for the next one.
/// </summary>
internal static class ForwardedResponse
{
    private const int ChunkBytes = 16 * 1024;

    /// <summary>The flush threshold while more data is already available.</summary>
    private const int MaxBufferedBytes = 64 * 1024;

    /// <summary>
    /// Copies the response. If the member disconnects, the client's connection must be aborted, so that the client sees the truncation.
    /// </summary>
    /// <exception cref="OperationCanceledException">The read timed out, or the client disconnected.</exception>
    public static async Task CopyAsync(HttpResponseMessage response, HttpExchange exchange, UpstreamReadTimeout timeout)
    {
        exchange.StatusCode = (int)response.StatusCode;
        CopyHeaders(response.Headers.NonValidated, exchange);
        CopyHeaders(response.Content.Headers.NonValidated, exchange);
        await using var body = await response.Content.ReadAsStreamAsync(timeout.Token);
        var bufferedBytes = 0;
        while (!exchange.IsResponseAborted)
        {
            // Zero-byte read: waits for data without holding a buffer, because a watch may be idle for hours.
            var waiting = body.ReadAsync(Memory<byte>.Empty, timeout.Token);
            if (!waiting.IsCompleted || bufferedBytes >= MaxBufferedBytes)
            {
                await exchange.FlushAsync();
                bufferedBytes = 0;
            }

            await waiting;
            var bytes = await body.ReadAsync(exchange.Body.GetMemory(ChunkBytes), timeout.Token);
            if (bytes == 0)
            {
                return;
            }

            exchange.Body.Advance(bytes);
            bufferedBytes += bytes;
            timeout.Reset();
        }
    }

    private static void CopyHeaders(System.Net.Http.Headers.HttpHeadersNonValidated headers, HttpExchange exchange)
    {
        foreach (var (name, values) in headers)
        {
            // The proxy sets its own Date. It has also added its CORS headers already, and browsers reject duplicates.
            if (HopByHopHeaders.Contains(name) || name is "Date"
                || name.StartsWith("Access-Control-Allow-", StringComparison.OrdinalIgnoreCase))
            {
                continue;
            }

            foreach (var value in values)
            {
                exchange.AddHeader(Encoding.Latin1.GetBytes(name), Encoding.Latin1.GetBytes(value));
            }
        }
    }
}
