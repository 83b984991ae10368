using System.Buffers;
using Netcd.GoText;
using Netcd.Store.V2.Events;
using Netcd.Store.V2.Tree;

namespace Netcd.Store.V2.Json;

/// <summary>
/// Writes the responses of the v2 keys API, byte for byte like etcd, each document followed by a newline. Keys are written without
/// their key space prefix.
/// </summary>
public static class V2ResponseJson
{
    /// <summary>Writes a complete GET response. For a directory that may be large, see <see cref="ListingJson"/>.</summary>
    /// <param name="output">Receives the JSON in small chunks.</param>
    /// <param name="found">The node that was read.</param>
    /// <param name="recursive">Whether to list all descendants or only the children.</param>
    /// <param name="nowNs">The current time, for computing TTLs.</param>
    /// <param name="offsetNs">Is added to each expiration, to show it by the system clock.</param>
    public static void WriteGet(IBufferWriter<byte> output, StoreNode found, bool recursive, long nowNs, long offsetNs)
    {
        if (found.IsDirectory)
        {
            new ListingJson(found, recursive, nowNs, offsetNs).Write(output, bytesMax: int.MaxValue);
            return;
        }

        var json = new GoJsonWriter(output);
        json.Raw("{\"action\":\"get\",\"node\":"u8);
        ListingJson.Open(ref json, found.Path.Span, found.Node, nowNs, offsetNs);
        NodeFields.CloseWithIndexes(ref json, found.ModifiedIndex, found.CreatedIndex);
        json.Raw("}\n"u8);
        json.Flush();
    }

    /// <summary>Writes an event, as the response to a write or as a watch notification.</summary>
    public static void WriteEvent(IBufferWriter<byte> output, StoreEvent storeEvent, long offsetNs)
    {
        var json = new GoJsonWriter(output);
        EventJson.Write(ref json, storeEvent, forClients: true, offsetNs);
        json.Raw("\n"u8);
        json.Flush();
    }

    /// <summary>Writes the response to a write with <c>noValueOnSuccess</c>, which has no node.</summary>
    public static void WriteAction(IBufferWriter<byte> output, StoreAction action)
    {
        var json = new GoJsonWriter(output);
        json.Raw("{\"action\":"u8);
        json.Text(StoreActionNames.NameOf(action));
        json.Raw("}\n"u8);
        json.Flush();
    }

    /// <summary>Writes a store error. The client key space prefix is removed from the cause.</summary>
    public static void WriteError(IBufferWriter<byte> output, V2StoreError error) =>
        WriteError(output, (int)error.Code, error.Message, WithoutKeySpace(error.Cause), error.Index);

    /// <summary>Writes a watch error, with the first index from which a watch can start.</summary>
    public static void WriteError(IBufferWriter<byte> output, V2StoreError error, ulong firstIndex) => WriteError(
        output, (int)error.Code, error.Message, WithoutKeySpace(error.Cause), error.Index, firstIndex);

    /// <summary>Writes any v2 API error.</summary>
    /// <param name="output">Receives the JSON.</param>
    /// <param name="code">The v2 error code, such as 209.</param>
    /// <param name="message">The code's fixed message, in ASCII.</param>
    /// <param name="cause">Omitted if empty.</param>
    /// <param name="index">The store index; 0 if the request did not reach the store.</param>
    /// <param name="firstIndex">The first index from which a watch can start; null to omit it, as etcd does.</param>
    public static void WriteError(
        IBufferWriter<byte> output, int code, string message, ReadOnlySpan<byte> cause, ulong index, ulong? firstIndex = null)
    {
        var json = new GoJsonWriter(output);
        json.Raw("{\"errorCode\":"u8);
        json.Number((long)code);
        json.Raw(",\"message\":"u8);
        json.Text(System.Text.Encoding.UTF8.GetBytes(message));
        if (!cause.IsEmpty)
        {
            json.Raw(",\"cause\":"u8);
            json.Text(cause);
        }

        json.Raw(",\"index\":"u8);
        json.Number(index);
        if (firstIndex is { } first)
        {
            json.Raw(",\"firstIndex\":"u8);
            json.Number(first);
        }

        json.Raw("}\n"u8);
        json.Flush();
    }

    /// <summary>Writes the response of <c>/v2/stats/store</c>, which has no trailing newline.</summary>
    public static void WriteStatistics(IBufferWriter<byte> output, StoreStatistics statistics)
    {
        var json = new GoJsonWriter(output);
        StatisticsJson.Write(ref json, statistics);
        json.Flush();
    }

    /// <summary>Removes the client key space prefix from a key or an error cause.</summary>
    internal static ReadOnlySpan<byte> WithoutKeySpace(ReadOnlySpan<byte> text) =>
        text.StartsWith(KeySpaces.Client.Span) ? text[KeySpaces.Client.Span.Length..] : text;
}
