using System.Buffers.Text;
using System.Text;
using Netcd.Api.Audit;
using Netcd.Http;
using Netcd.Http.Connections;
using Netcd.Platform;
using Netcd.Server;
using Netcd.Server.Admission;
using Netcd.Server.Time;
using Netcd.Store.V2;
using Netcd.Store.V2.Events;
using Netcd.Store.V2.Json;

namespace Netcd.Api.V2.Keys;

/// <summary>Writes the responses of the v2 keys API: the store and Raft index headers, and the bodies.</summary>
internal sealed class V2ResponseWriter(Member member)
{
    private const int NumberBytesMax = 20;

    /// <inheritdoc cref="SteadyClock.OffsetNs"/>
    public long ClockOffsetNs => member.Clock.OffsetNs;

    /// <summary>Adds the headers of a successful response. The index is the store index at the time of the read or write.</summary>
    public void AddSuccessHeaders(HttpExchange exchange, ulong storeIndex)
    {
        var progress = member.Progress;
        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        AddNumber(exchange, "X-Etcd-Index"u8, storeIndex);
        AuditEntry.Of(exchange)?.RecordIndex(storeIndex);
        AddNumber(
            exchange,
            "X-Raft-Index"u8,
            member.Version.Features.ReportsCommitIndex ? progress.CommitIndex : progress.AppliedIndex);
        AddNumber(exchange, "X-Raft-Term"u8, progress.Term);
    }

    /// <summary>Writes the response to a read. Streams a large listing or value in slices, with backpressure from the client.</summary>
    public ValueTask WriteReadAsync(HttpExchange exchange, V2GetResult.Found found, bool recursive, long nowNs, Requester requester)
    {
        AddSuccessHeaders(exchange, found.Index);
        if (found.Node is { IsDirectory: false, Value.Length: <= Slices.BytesMin })
        {
            V2ResponseJson.WriteGet(exchange.Body, found.Node, recursive, nowNs, ClockOffsetNs);
            return ValueTask.CompletedTask;
        }

        requester.Request?.Enter(RequestPhase.Response);
        var listing = new ListingJson(found.Node, recursive, nowNs, ClockOffsetNs);
        var isComplete = listing.Write(exchange.Body, Slices.BytesMin)
            || listing.Write(exchange.Body, exchange.MeasureSlice() - Slices.BytesMin);
        return isComplete ? ValueTask.CompletedTask : WriteRestAsync(exchange, listing, requester);
    }

    /// <summary>Writes the response to a successful write.</summary>
    public void WriteSuccess(HttpExchange exchange, StoreEvent done, bool noValue)
    {
        var isNew = done.Action == StoreAction.Create || (done.Action == StoreAction.Set && done.PrevNode is null);
        exchange.StatusCode = isNew ? 201 : 200;
        AddSuccessHeaders(exchange, done.Index);
        if (noValue && HasNewValue(done.Action))
        {
            V2ResponseJson.WriteAction(exchange.Body, done.Action);
        }
        else
        {
            V2ResponseJson.WriteEvent(exchange.Body, done, ClockOffsetNs);
        }
    }

    /// <summary>Writes an error from the store.</summary>
    public static void WriteError(HttpExchange exchange, V2StoreError error)
    {
        AddErrorHeaders(exchange, (int)error.Code, error.Index);
        V2ResponseJson.WriteError(exchange.Body, error);
    }

    /// <summary>Writes the error of a request that never reached the store.</summary>
    public static void WriteError(HttpExchange exchange, V2Error error)
    {
        AddErrorHeaders(exchange, error.Code, index: 0);
        V2ResponseJson.WriteError(
            exchange.Body, error.Code, error.Message, Encoding.UTF8.GetBytes(error.Cause), index: 0);
    }

    private static async ValueTask WriteRestAsync(HttpExchange exchange, ListingJson listing, Requester requester)
    {
        var sentBytes = 0L;
        do
        {
            await exchange.FlushAsync();
            await RunQueue.BulkTurnAsync(when: true, isEvent: false); // This may be the socket thread, which also serves other clients.
            await requester.WaitForChunkTurnAsync((int)(exchange.ResponseBytes - sentBytes));
            sentBytes = exchange.ResponseBytes;
        }
        while (!exchange.IsResponseAborted && !listing.Write(exchange.Body, exchange.MeasureSlice()));
    }

    private static bool HasNewValue(StoreAction action) =>
        action is StoreAction.Set or StoreAction.Create or StoreAction.Update or StoreAction.CompareAndSwap;

    internal static void AddErrorHeaders(HttpExchange exchange, int code, ulong index)
    {
        exchange.StatusCode = V2Error.StatusOf(code);
        AuditEntry.Of(exchange)?.RecordError(code, index);
        exchange.AddHeader("Content-Type"u8, "application/json"u8);
        AddNumber(exchange, "X-Etcd-Index"u8, index);
    }

    internal static void AddNumber(HttpExchange exchange, ReadOnlySpan<byte> name, ulong value)
    {
        Span<byte> text = stackalloc byte[NumberBytesMax];
        Utf8Formatter.TryFormat(value, text, out var bytes);
        exchange.AddHeader(name, text[..bytes]);
    }
}
