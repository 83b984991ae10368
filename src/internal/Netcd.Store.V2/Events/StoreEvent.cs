using System.Buffers;
using Netcd.Store.V2.Json;

namespace Netcd.Store.V2.Events;

/// <summary>One change to the v2 tree, as returned to the writer and sent to watchers.</summary>
public sealed class StoreEvent
{
    /// <summary>Longer JSON is cached only by weak reference, because the history would keep it alive for a long time.</summary>
    private const int MaxCachedJsonBytes = 4096;

    private byte[]? _clientJson;
    private WeakReference<byte[]>? _largeClientJson;

    public required StoreAction Action { get; init; }

    public required NodeView Node { get; init; }

    /// <summary>The node before the change; null if there was none.</summary>
    public NodeView? PrevNode { get; init; }

    /// <summary>Whether this is a TTL refresh, which is recorded in the history but not sent to watchers.</summary>
    public bool Refresh { get; init; }

    /// <summary>The store index after this event. Unique per event.</summary>
    public ulong Index => Node.ModifiedIndex;

    /// <summary>The total size of the event's keys and values.</summary>
    internal long Bytes => Node.Bytes + (PrevNode?.Bytes ?? 0);

    /// <summary>Their size as JSON, which a snapshot has.</summary>
    internal long TextBytes => Node.TextBytes + (PrevNode?.TextBytes ?? 0);

    /// <summary>
    /// The event as clients see it: one JSON document without the key space prefix, and a newline. Encoded once and shared by all
    /// watchers. Any thread. For a response to a single client, prefer <see cref="V2ResponseJson.WriteEvent"/>, which caches nothing.
    /// </summary>
    public ReadOnlyMemory<byte> ShareClientJson(long offsetNs) =>
        _clientJson ?? (_largeClientJson is { } shared && shared.TryGetTarget(out var json) ? json : EncodeForClients(offsetNs));

    private byte[] EncodeForClients(long offsetNs)
    {
        var output = new ArrayBufferWriter<byte>();
        V2ResponseJson.WriteEvent(output, this, offsetNs);
        var json = output.WrittenSpan.ToArray();
        if (json.Length > MaxCachedJsonBytes)
        {
            _largeClientJson = new WeakReference<byte[]>(json);
        }
        else
        {
            _clientJson = json;
        }

        return json;
    }
}
