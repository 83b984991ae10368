using Netcd.Mvcc.History;

namespace Netcd.Api.V3.Responses;

/// <summary>A <c>WatchResponse</c> with events. They are copied as they are sent: from the store, or from a shared encoding.</summary>
internal sealed class EventsResponse : V3Response
{
    private const int EventTypeBytes = 2;
    private const int EncodedItemBytes = 4096;

    private readonly EventSlice _events;
    private readonly EncodedEvents? _encoded;
    private readonly bool _withPrevious;
    private byte[]? _head; // The fields before the events; null once they are written.
    private int _next;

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
        Length = _head.Length + (_encoded?.Slice(events.First, events.End).Length ?? 0);
        for (var i = _next; _encoded is null && i < events.End; i++)
        {
            Length += FieldWriter.SizeOf(SizeOf(events.Changes[i], withPrevious));
        }
    }

    /// <summary>Thousands of streams may each hold a chunk of one revision.</summary>
    protected override int ChunkBytes => 30 * 1024;

    protected override int NextItemBytes => _head?.Length
        ?? _encoded?.Slice(_next, EndOfItem(_encoded)).Length
        ?? FieldWriter.SizeOf(SizeOf(_events.Changes[_next], _withPrevious));

    /// <summary>The size of an <c>mvccpb.Event</c>.</summary>
    public static int SizeOf(in MvccChange change, bool withPrevious) =>
        (change.Record.IsTombstone ? EventTypeBytes : 0)
        + FieldWriter.SizeOf(KeyValueSizeOf(change))
        + (withPrevious && change.Previous is { } previous ? FieldWriter.SizeOf(previous.StoredBytes) : 0);

    /// <summary>Writes one of the <c>events</c>. Returns false if it would have to wait for the disk.</summary>
    public static bool TryWriteEvent(ref FieldWriter writer, in MvccChange change, bool withPrevious, bool mayBlock)
    {
        var isDelete = change.Record.IsTombstone;
        writer.BeginMessage(field: 11, SizeOf(change, withPrevious));
        writer.Varint(field: 1, isDelete ? 1u : 0u);
        writer.BeginMessage(field: 2, KeyValueSizeOf(change));
        if (!change.Record.TryCopyTo(writer.Reserve(change.Record.StoredBytes), mayBlock))
        {
            return false;
        }

        writer.Varint(field: 3, isDelete ? (ulong)change.Record.Revision.Main : 0); // A tombstone stores no mod_revision.
        return !withPrevious || change.Previous is not { } previous || writer.TryWriteRecord(field: 3, previous, mayBlock);
    }

    protected override bool TryWriteItem(ref FieldWriter writer, bool mayBlock)
    {
        if (_head is not null)
        {
            writer.Raw(_head);
            _head = null;
        }
        else if (_encoded is not null)
        {
            var end = EndOfItem(_encoded);
            writer.Raw(_encoded.Slice(_next, end));
            _next = end;
        }
        else if (TryWriteEvent(ref writer, _events.Changes[_next], _withPrevious, mayBlock))
        {
            _next++;
        }
        else
        {
            return false;
        }

        return true;
    }

    private int EndOfItem(EncodedEvents encoded) => Math.Min(encoded.EndWithin(_next, EncodedItemBytes), _events.End);

    private static int KeyValueSizeOf(in MvccChange change) =>
        change.Record.StoredBytes + (change.Record.IsTombstone ? FieldWriter.SizeOfVarint((ulong)change.Record.Revision.Main) : 0);
}
