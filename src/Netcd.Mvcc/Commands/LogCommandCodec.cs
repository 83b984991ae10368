using System.Buffers;
using System.Collections.Immutable;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Mvcc.Commands;

/// <summary>Reads and writes what etcd has in an entry for a request of the v3 API (InternalRaftRequest).</summary>
public static class LogCommandCodec
{
    /// <summary>Makes the data of an entry.</summary>
    /// <param name="requestId">By which the member that proposes it finds its waiter.</param>
    /// <param name="field">What is asked for.</param>
    /// <param name="request">The message of the v3 API.</param>
    public static ReadOnlyMemory<byte> Encode(ulong requestId, EntryKind field, ReadOnlySpan<byte> request) =>
        EntryEnvelope.Encode(field, request, new EntryHeader(requestId));

    /// <summary>Makes the data of an entry that ends a lease.</summary>
    public static ReadOnlyMemory<byte> EncodeRevocation(ulong requestId, long lease) =>
        EncodeNumber(requestId, EntryKind.LeaseRevoke, lease);

    /// <summary>Makes the data of an entry that gives up old revisions.</summary>
    public static ReadOnlyMemory<byte> EncodeCompaction(ulong requestId, long revision) =>
        EncodeNumber(requestId, EntryKind.Compaction, revision);

    /// <summary>Decodes an entry. Returns null if it is not for this store: v2 keys, the cluster, users, or an unknown kind.</summary>
    /// <exception cref="WireFormatException">The envelope is malformed. A malformed body is a <see cref="LogCommand.Malformed"/>.</exception>
    public static LogCommand? Decode(ReadOnlyMemory<byte> data) => Decode(EntryEnvelope.Decode(data));

    /// <summary>Decodes the body of an entry. Returns null if it is not for this store. Never throws.</summary>
    public static LogCommand? Decode(EntryEnvelope entry) => entry.Kind is >= EntryKind.Range and <= EntryKind.LeaseCheckpoint
        ? DecodeBody(entry.Kind, entry.Body) with { RequestId = entry.Header.RequestId }
        : null;

    /// <summary>Decodes the client's message. Never throws: the proposer and the applier both get the same verdict.</summary>
    public static LogCommand DecodeBody(EntryKind field, ReadOnlyMemory<byte> body)
    {
        try
        {
            return field switch
            {
                EntryKind.Range => new LogCommand.Keys(KeyRequestCodec.DecodeRange(body)),
                EntryKind.Put => new LogCommand.Keys(KeyRequestCodec.DecodePut(body)),
                EntryKind.DeleteRange => new LogCommand.Keys(KeyRequestCodec.DecodeDeleteRange(body)),
                EntryKind.Txn => new LogCommand.Keys(KeyRequestCodec.DecodeTxn(body)),
                EntryKind.Compaction => new LogCommand.Compaction(Numbers(body.Span, fields: 1)[0]),
                EntryKind.LeaseGrant when Numbers(body.Span, fields: 2) is [var ttlSeconds, var id] =>
                    new LogCommand.Grant(id, ttlSeconds),
                EntryKind.LeaseRevoke => new LogCommand.Revocation(Numbers(body.Span, fields: 1)[0]),
                EntryKind.Alarm when Numbers(body.Span, fields: 3) is [var action, var member, var kind] =>
                    new LogCommand.OfAlarm((AlarmAction)action, new Alarm((ulong)member, (AlarmKind)kind)),
                EntryKind.LeaseCheckpoint => new LogCommand.Checkpoint(DecodeCheckpoints(body.Span)),
                _ => throw new ArgumentOutOfRangeException(nameof(field), field, "Not a request of the v3 store."),
            };
        }
        catch (WireFormatException malformed)
        {
            return new LogCommand.Malformed(field, malformed.Message);
        }
    }

    private static ReadOnlyMemory<byte> EncodeNumber(ulong requestId, EntryKind field, long number)
    {
        var request = new ArrayBufferWriter<byte>();
        new ProtoWriter(request).Varint(field: 1, (ulong)number);
        return Encode(requestId, field, request.WrittenSpan);
    }

    private static ImmutableArray<(long Lease, long RemainingTtlSeconds)> DecodeCheckpoints(ReadOnlySpan<byte> data)
    {
        var leases = ImmutableArray.CreateBuilder<(long, long)>();
        var reader = new ProtoReader(data);
        while (reader.Next())
        {
            if (reader.Field == 1)
            {
                var lease = Numbers(reader.Bytes(), fields: 2);
                leases.Add((lease[0], lease[1]));
            }
            else
            {
                reader.Skip();
            }
        }

        return leases.ToImmutable();
    }

    /// <summary>The first fields of a message that are numbers; 0 where one is left out.</summary>
    private static long[] Numbers(ReadOnlySpan<byte> data, int fields)
    {
        var numbers = new long[fields];
        var reader = new ProtoReader(data);
        while (reader.Next())
        {
            if (reader.Field <= fields)
            {
                numbers[reader.Field - 1] = (long)reader.Varint();
            }
            else
            {
                reader.Skip();
            }
        }

        return numbers;
    }
}
