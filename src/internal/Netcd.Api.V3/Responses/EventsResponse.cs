using Netcd.Mvcc.History;
using Netcd.Mvcc.Records;

namespace Netcd.Api.V3.Responses;

/// <summary>A <c>WatchResponse</c> with events. They are copied as they are sent: from the store, or from a shared encoding.</summary>
internal sealed class EventsResponse : V3Response
{
    private const int EventTypeBytes = 2;

    private readonly EventSlice _events;
    private readonly EncodedEvents? _encoded;
    private readonly bool _withPrevious;
    private byte[]? _head; // The fields before the events; null once they are written.
    private int _next;
    private bool _isInEvent; // Whether the key of that event is written.

    /// <param name="headers">Builds the header.</param>
    /// <param name="revision">The header's revision.</param>
    /// <param name="watchId">The watch that gets the events.</param>
    /// <param name="events">The events of this response.</param>
    /// <param name="withPrevious">Whether events have <c>prev_kv</c>.</param>
    /// <param name="isFragment">Whether the client must join it with the next response.</param>
    public EventsResponse(ResponseHeaders headers, long revision, long watchId, EventSlice events, bool withPrevious, bool isFragment)
    {
        (_events, _withPrevious, _next) = (events, withPrevious, events.First);
        _encoded = SharedChanges.Of(events.Changes)?.Encode(events.Count, withPrevious);
        var head = new FieldWriter(stackalloc byte[ResponseHeaders.BytesMax + (2 * FieldWriter.VarintFieldBytesMax)]);
        headers.Write(ref head, revision);
        head.Varint(field: 2, (ulong)watchId);
        head.Varint(field: 7, isFragment ? 1u : 0u);
        _head = head.Written.ToArray();
        Length = _head.Length + (_encoded?.Slice(events.First, events.End).Count ?? 0);
        for (var i = _next; _encoded is null && i < events.End; i++)
        {
            Length += FieldWriter.SizeOf(SizeOf(events.Changes[i], withPrevious));
        }
    }

    /// <summary>The size of an <c>mvccpb.Event</c>.</summary>
    public static int SizeOf(in MvccChange change, bool withPrevious) =>
        (change.Record.IsTombstone ? EventTypeBytes : 0)
        + FieldWriter.SizeOf(KeyValueSizeOf(change))
        + (withPrevious && change.Previous is { } previous ? FieldWriter.SizeOf(previous.StoredBytes) : 0);

    /// <summary>Writes one of the <c>events</c>, whose values are inline.</summary>
    public static void WriteEvent(ref FieldWriter writer, in MvccChange change, bool withPrevious)
    {
        WriteBeforeKey(ref writer, change, withPrevious);
        writer.Raw(change.Record.Inline);
        if (WriteAfterKey(ref writer, change, withPrevious) is { } previous)
        {
            writer.Raw(previous.Inline);
        }
    }

    protected override Content NextPart(ref FieldWriter framing)
    {
        if (_head is not null)
        {
            framing.Raw(_head);
            _head = null;
            return _encoded is null ? default : Content.Of(_encoded.Slice(_events.First, _events.End));
        }

        var change = _events.Changes[_next];
        _isInEvent = !_isInEvent;
        if (_isInEvent)
        {
            WriteBeforeKey(ref framing, change, _withPrevious);
            return Content.Of(change.Record, isListed: false);
        }

        _next++;
        return WriteAfterKey(ref framing, change, _withPrevious) is { } previous ? Content.Of(previous, isListed: false) : default;
    }

    private static void WriteBeforeKey(ref FieldWriter writer, in MvccChange change, bool withPrevious)
    {
        writer.BeginMessage(field: 11, SizeOf(change, withPrevious));
        writer.Varint(field: 1, change.Record.IsTombstone ? 1u : 0u);
        writer.BeginMessage(field: 2, KeyValueSizeOf(change));
    }

    /// <summary>Returns the previous key if that follows.</summary>
    private static KeyRecord? WriteAfterKey(ref FieldWriter writer, in MvccChange change, bool withPrevious)
    {
        writer.Varint(field: 3, change.Record.IsTombstone ? (ulong)change.Record.Revision.Main : 0); // A tombstone stores no mod_revision.
        if (!withPrevious || change.Previous is not { } previous)
        {
            return null;
        }

        writer.BeginMessage(field: 3, previous.StoredBytes);
        return previous;
    }

    private static int KeyValueSizeOf(in MvccChange change) =>
        change.Record.StoredBytes + (change.Record.IsTombstone ? FieldWriter.SizeOfVarint((ulong)change.Record.Revision.Main) : 0);
}
