using Netcd.Mvcc.History;

namespace Netcd.Api.V3.Responses;

/// <summary>A list of changes as the <c>events</c> of a <c>WatchResponse</c>, from which many responses copy. Immutable.</summary>
internal sealed class EncodedEvents
{
    private const int BytesMax = 16 << 20;

    private readonly int[] _offsets;
    private readonly byte[] _bytes;

    private EncodedEvents(int[] offsets, byte[] bytes) => (_offsets, _bytes) = (offsets, bytes);

    /// <summary>Returns null if the events are too large, or if a value might have to be read from the disk.</summary>
    public static EncodedEvents? TryEncode(IReadOnlyList<MvccChange> changes, bool withPrevious)
    {
        var offsets = new int[changes.Count + 1];
        for (var i = 0; i < changes.Count; i++)
        {
            var end = (long)offsets[i] + FieldWriter.SizeOf(EventsResponse.SizeOf(changes[i], withPrevious));
            if (end > BytesMax || changes[i].NeedsPin(withPrevious))
            {
                return null;
            }

            offsets[i + 1] = (int)end;
        }

        var bytes = GC.AllocateUninitializedArray<byte>(offsets[^1]);
        var writer = new FieldWriter(bytes);
        foreach (var change in changes)
        {
            EventsResponse.WriteEvent(ref writer, change, withPrevious);
        }

        return new EncodedEvents(offsets, bytes);
    }

    public ArraySegment<byte> Slice(int first, int end) => new(_bytes, _offsets[first], _offsets[end] - _offsets[first]);
}
