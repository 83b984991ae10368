using Netcd.Mvcc.History;

namespace Netcd.Api.V3.Responses;

/// <summary>A <c>WatchResponse</c> with events. They are copied from the store as they are sent.</summary>
internal sealed class EventsResponse : V3Response
{
    private const int EventTypeBytes = 2;

    private readonly List<MvccChange> _changes;
    private readonly bool _withPrevious;
    private byte[]? _head; // The fields before the events; null once they are written.
    private int _next;

    /// <param name="headers">Builds the header.</param>
    /// <param name="revision">The header's revision.</param>
    /// <param name="watchId">The watch that gets the events.</param>
    /// <param name="changes">The events of the watch.</param>
    /// <param name="part">The events of this response.</param>
    /// <param name="withPrevious">Whether events have <c>prev_kv</c>.</param>
    /// <param name="isFragment">Whether the client must join it with the next response.</param>
    public EventsResponse(
        ResponseHeaders headers, long revision, long watchId, List<MvccChange> changes, Range part, bool withPrevious, bool isFragment)
    {
        (_changes, _withPrevious, _next) = (changes, withPrevious, part.Start.Value);
        var head = new FieldWriter(stackalloc byte[ResponseHeaders.BytesMax + (2 * FieldWriter.VarintFieldBytesMax)]);
        headers.Write(ref head, revision);
        head.Varint(field: 2, (ulong)watchId);
        head.Varint(field: 7, isFragment ? 1u : 0u);
        _head = head.Written.ToArray();
        Length = _head.Length;
        for (var i = _next; i < part.End.Value; i++)
        {
            Length += FieldWriter.SizeOf(SizeOf(changes[i], withPrevious));
        }
    }

    protected override int NextItemBytes => _head?.Length ?? FieldWriter.SizeOf(SizeOf(_changes[_next], _withPrevious));

    /// <summary>The size of an <c>mvccpb.Event</c>.</summary>
    public static int SizeOf(in MvccChange change, bool withPrevious) =>
        (change.Record.IsTombstone ? EventTypeBytes : 0)
        + FieldWriter.SizeOf(KeyValueSizeOf(change))
        + (withPrevious && change.Previous is { } previous ? FieldWriter.SizeOf(previous.StoredBytes) : 0);

    protected override bool TryWriteItem(ref FieldWriter writer, bool mayBlock)
    {
        if (_head is not null)
        {
            writer.Raw(_head);
            _head = null;
            return true;
        }

        var change = _changes[_next];
        var isDelete = change.Record.IsTombstone;
        writer.BeginMessage(field: 11, SizeOf(change, _withPrevious));
        writer.Varint(field: 1, isDelete ? 1u : 0u);
        writer.BeginMessage(field: 2, KeyValueSizeOf(change));
        if (!change.Record.TryCopyTo(writer.Reserve(change.Record.StoredBytes), mayBlock))
        {
            return false;
        }

        writer.Varint(field: 3, isDelete ? (ulong)change.Record.Revision.Main : 0); // A tombstone stores no mod_revision.
        if (_withPrevious && change.Previous is { } previous && !writer.TryWriteRecord(field: 3, previous, mayBlock))
        {
            return false;
        }

        _next++;
        return true;
    }

    private static int KeyValueSizeOf(in MvccChange change) =>
        change.Record.StoredBytes + (change.Record.IsTombstone ? FieldWriter.SizeOfVarint((ulong)change.Record.Revision.Main) : 0);
}
