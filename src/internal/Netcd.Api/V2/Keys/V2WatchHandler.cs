using Netcd.Api.Audit;
using Netcd.Api.V2.Auth;
using Netcd.Http;
using Netcd.Http.Connections;
using Netcd.Platform;
using Netcd.Server.Logging;
using Netcd.Server.Scheduling;
using Netcd.Store.V2;
using Netcd.Store.V2.Watching;

namespace Netcd.Api.V2.Keys;

/// <summary>Serves <c>?wait=true</c>: sends events to a client as they occur, until it disconnects.</summary>
internal sealed class V2WatchHandler(
    V2StoreReader store, V2ResponseWriter responseWriter, WatchHints hints, V3AuthGuard v3Auth, GuardCounters guards,
    IMemberThreads threads)
{
    private const long ScannedEventNs = 50;

    /// <summary>A stream with a long queue gives up its thread after so many events.</summary>
    private const int EventsPerTurn = 32;

    /// <summary>Completes after one event. A streaming watch completes when the client disconnects or falls too far behind.</summary>
    public ValueTask WatchAsync(HttpExchange exchange, KeyPath path, V2Request request)
    {
        var scan = new LongWork(store.CountEventsSince(request.WaitIndex) * ScannedEventNs);
        return threads.SwitchFor(scan, CancellationToken.None).IsCompleted
            ? StartAsync(exchange, path, request)
            : StartOnOwnThreadAsync(scan, exchange, path, request);
    }

    private async ValueTask StartOnOwnThreadAsync(LongWork scan, HttpExchange exchange, KeyPath path, V2Request request)
    {
        await threads.SwitchFor(scan, exchange.Aborted);
        await StartAsync(exchange, path, request);
    }

    private ValueTask StartAsync(HttpExchange exchange, KeyPath path, V2Request request)
    {
        switch (store.Watch(path, request.Recursive, request.Stream, request.WaitIndex))
        {
            case V2WatchResult.Watching watching:
                return SendEventsAsync(exchange, watching.Watcher, request.Stream, request.Hints);
            case V2WatchResult.Refused refused when request.Hints:
                WatchHints.WriteError(exchange, refused);
                return ValueTask.CompletedTask;
            case V2WatchResult.Refused refused:
                V2ResponseWriter.WriteError(exchange, refused.Error);
                return ValueTask.CompletedTask;
            default:
                throw new InvalidOperationException("Unexpected watch result.");
        }
    }

    private async ValueTask SendEventsAsync(HttpExchange exchange, V2Watcher watcher, bool isStream, bool hasHints)
    {
        var wasClosed = v3Auth.IsClosed;

        // Register for cancellation once per watch, not once per event.
        using var watcherScope = watcher;
        using var abortRegistration = exchange.Aborted.UnsafeRegister(static state => ((V2Watcher)state!).Dispose(), watcher);
        responseWriter.AddSuccessHeaders(exchange, watcher.StartIndex);
        AuditEntry.Of(exchange)?.Write(exchange); // Audit now, because the watch may last for days.
        await exchange.FlushAsync();
        var lastIndex = watcher.StartIndex;
        var sentCount = 0L;
        do
        {
            if (++sentCount % EventsPerTurn == 0)
            {
                await Task.Yield();
            }

            var next = hasHints && isStream ? hints.NextAsync(exchange, watcher) : watcher.NextAsync(CancellationToken.None);
            if (await next is not { } storeEvent)
            {
                End(exchange, watcher, hasHints, lastIndex);
                return;
            }

            if (!wasClosed && v3Auth.IsClosed)
            {
                exchange.Abort(); // The client's next request gets the reason.
                return;
            }

            lastIndex = storeEvent.Index;
            var json = storeEvent.ShareClientJson(responseWriter.ClockOffsetNs);
            if (json.Length > Slices.BytesMin)
            {
                await SendInSlicesAsync(exchange, json);
            }
            else
            {
                exchange.Write(json.Span);
                await exchange.FlushAsync();
            }
        }
        while (isStream);
    }

    private void End(HttpExchange exchange, V2Watcher watcher, bool hasHints, ulong lastIndex)
    {
        if (!watcher.Overflowed)
        {
            return;
        }

        guards.Report(Guard.SlowReader);
        if (hasHints)
        {
            WatchHints.WriteOverflow(exchange, lastIndex);
        }
        else
        {
            exchange.Abort(); // Events were lost, so the response must not end cleanly.
        }
    }

    /// <summary>Sends a large event as one chunk. All watchers share the event, so a slow client holds only the rest of a slice.</summary>
    private static async ValueTask SendInSlicesAsync(HttpExchange exchange, ReadOnlyMemory<byte> json)
    {
        exchange.BeginChunk(json.Length);
        while (!json.IsEmpty && !exchange.IsResponseAborted)
        {
            await RunQueue.BulkTurnAsync(when: true, isEvent: true);
            var sliceBytes = Math.Min(json.Length, exchange.MeasureSlice());
            exchange.Write(json.Span[..sliceBytes]);
            json = json[sliceBytes..];
            await exchange.FlushAsync();
        }
    }
}
