using System.Buffers;
using System.Text;
using Netcd.Mvcc.Records;
using Netcd.Wire;

namespace Netcd.Agent;

/// <summary>An encoded <c>WatchResponse</c>, or several in a row. Its events are slices of it: there may be a million.</summary>
/// <param name="Events">The events, in the order of their revisions.</param>
/// <param name="CancelReason">Why the watch has ended, which may be empty; null if it continues.</param>
/// <param name="CompactedRevision">The compaction that has ended it; 0 for none.</param>
internal sealed record WatchMessage(List<EtcdEvent> Events, string? CancelReason, long CompactedRevision)
{
    private const int CanceledField = 4;
    private const int CompactedField = 5;
    private const int ReasonField = 6;
    private const int EventField = 11;
    private const int EventTypeField = 1;
    private const int EventPairField = 2;
    private const int ModRevisionField = 3;

    public static WatchMessage Decode(ReadOnlyMemory<byte> data)
    {
        var events = new List<EtcdEvent>();
        var isCanceled = false;
        var reason = "";
        var compacted = 0L;
        for (var reader = new ProtoReader(data.Span); reader.Next();)
        {
            switch (reader.Field)
            {
                case CanceledField:
                    isCanceled = reader.Bool();
                    break;
                case CompactedField:
                    compacted = (long)reader.Varint();
                    break;
                case ReasonField:
                    reason = Encoding.UTF8.GetString(reader.Bytes());
                    break;
                case EventField:
                    events.Add(DecodeEvent(data[reader.BytesRange()]));
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return new WatchMessage(events, isCanceled || compacted != 0 ? reason : null, compacted);
    }

    /// <summary>Writes the event for a record of a backend database. Unlike an event, a stored tombstone has no revision.</summary>
    public static void EncodeEvent(IBufferWriter<byte> output, long revision, bool isTombstone, ReadOnlySpan<byte> stored)
    {
        var pair = new ArrayBufferWriter<byte>(stored.Length + ProtoWriter.VarintBytesMax + 1);
        pair.Write(stored);
        new ProtoWriter(pair).Varint(ModRevisionField, (ulong)revision);
        var change = new ArrayBufferWriter<byte>(pair.WrittenCount + (2 * ProtoWriter.VarintBytesMax));
        new ProtoWriter(change).Bool(EventTypeField, isTombstone);
        new ProtoWriter(change).Bytes(EventPairField, pair.WrittenSpan);
        new ProtoWriter(output).Bytes(EventField, change.WrittenSpan);
    }

    private static EtcdEvent DecodeEvent(ReadOnlyMemory<byte> data)
    {
        EtcdEvent found = default;
        for (var reader = new ProtoReader(data.Span); reader.Next();)
        {
            switch (reader.Field)
            {
                case EventTypeField:
                    found = found with { IsDeletion = reader.Bool() };
                    break;
                case EventPairField:
                    found = found with { Pair = data[reader.BytesRange()] };
                    break;
                default:
                    reader.Skip();
                    break;
            }
        }

        return found;
    }
}

/// <summary>The change of one key.</summary>
/// <param name="IsDeletion">Whether the key was deleted.</param>
/// <param name="Pair">The encoded <c>KeyValue</c>.</param>
internal readonly record struct EtcdEvent(bool IsDeletion, ReadOnlyMemory<byte> Pair)
{
    public ReadOnlyMemory<byte> Key => Slice(Fields.Key);

    public ReadOnlyMemory<byte> Value => Slice(Fields.Value);

    /// <remarks>Not public, since the generated <c>ToString</c> cannot print a ref struct.</remarks>
    internal KeyValueFields Fields => KeyValueFields.Read(Pair.Span);

    private ReadOnlyMemory<byte> Slice(ReadOnlySpan<byte> part) =>
        Pair.Span.Overlaps(part, out var start) ? Pair.Slice(start, part.Length) : default;
}
