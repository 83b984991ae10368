using Netcd.Http;
using Netcd.Store.V2.Events;
using Netcd.Store.V2.Json;
using Netcd.Store.V2.Watching;

namespace Netcd.Api.V2.Keys;

/// <summary>netcd's extensions for a watch with <c>?hints=true</c>, which tell the client the state of its watch.</summary>
/// <remarks>
/// An idle stream gets a periodic empty line as a keep-alive, which JSON readers skip. An error includes the first index at which a
/// watch can start. A stream that is closed because its client is slow says so in its last line.
/// </remarks>
internal sealed class WatchHints(TimeProvider time)
{
    private static readonly TimeSpan KeepAliveInterval = TimeSpan.FromSeconds(30);

    /// <summary>Writes why a watch cannot start, and the first index at which it could.</summary>
    public static void WriteError(HttpExchange exchange, V2WatchResult.Refused refused)
    {
        V2ResponseWriter.AddErrorHeaders(exchange, (int)refused.Error.Code, refused.Error.Index);
        V2ResponseWriter.AddNumber(exchange, "X-Netcd-First-Index"u8, refused.FirstIndex);
        V2ResponseJson.WriteError(exchange.Body, refused.Error, refused.FirstIndex);
    }

    /// <summary>Writes the last line of a stream that has lost events.</summary>
    public static void WriteOverflow(HttpExchange exchange, ulong lastIndex) => V2ResponseJson.WriteError(
        exchange.Body,
        (int)Store.V2.V2StoreErrorCode.HistoryCleared,
        "The event in requested index is outdated and cleared",
        "the events were not read fast enough; watch again from firstIndex on"u8,
        lastIndex,
        firstIndex: lastIndex + 1);

    /// <summary>Waits for the next event, sending keep-alive lines in the meantime.</summary>
    public async ValueTask<StoreEvent?> NextAsync(HttpExchange exchange, V2Watcher watcher)
    {
        var next = watcher.NextAsync(CancellationToken.None).AsTask();
        while (!next.IsCompleted)
        {
            using var idle = new CancellationTokenSource();
            if (await Task.WhenAny(next, Task.Delay(KeepAliveInterval, time, idle.Token)) != next)
            {
                exchange.Write("\n"u8);
                await exchange.FlushAsync();
            }

            await idle.CancelAsync();
        }

        return await next;
    }
}
