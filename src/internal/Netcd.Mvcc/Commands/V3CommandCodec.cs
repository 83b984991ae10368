using System.Buffers;
using System.Collections.Immutable;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Requests;
using Netcd.Wire;

namespace Netcd.Mvcc.Commands;

/// <summary>Encodes and decodes the log entry of a v3 request (etcd's InternalRaftRequest).</summary>
public static class V3CommandCodec
{
    /// <summary>netcd's addition to an <c>AlarmRequest</c>, which etcd skips. A client's unknown fields never reach the log.</summary>
    private const int ShortageField = 100;

    private const int LengthDelimited = 2;

    /// <summary>Encodes the data of a log entry.</summary>
    /// <param name="requestId">Lets the proposing member find the request's waiter.</param>
    /// <param name="field">The type of request.</param>
    /// <param name="request">The serialized v3 request.</param>
    /// <param name="caller">The authenticated user, if any.</param>
    /// <param name="rules">The rules by which every netcd applies the entry.</param>
    public static ReadOnlyMemory<byte> Encode(
        ulong requestId, EntryKind field, ReadOnlySpan<byte> request, V3Identity caller = default, ApplyRules rules = default) =>
        EntryEnvelope.Encode(field, V3AuthCodec.MarkAsFromNetcd(field, request), HeaderOf(requestId, caller, rules));

    /// <summary>Encodes the data of a log entry for a KV request, in the canonical encoding.</summary>
    public static ReadOnlyMemory<byte> Encode(MvccRequest request, EntryHeader header)
    {
        var data = EntryEnvelope.Allocate(KindOf(request), MvccRequestEncoder.Measure(request), header, out var body);
        MvccRequestEncoder.Encode(request, body);
        return data;
    }

    public static EntryHeader HeaderOf(ulong requestId, V3Identity caller, ApplyRules rules) =>
        new(requestId, AuthName.Encode(caller.User), caller.AuthRevision, (uint)rules);

    public static EntryKind KindOf(MvccRequest request) => request switch
    {
        RangeRequest => EntryKind.Range,
        PutRequest => EntryKind.Put,
        DeleteRangeRequest => EntryKind.DeleteRange,
        TxnRequest => EntryKind.Txn,
        EmptyRequest => throw new ArgumentException("An empty operation is no entry.", nameof(request)),
    };

    /// <summary>Encodes an entry that revokes a lease.</summary>
    public static ReadOnlyMemory<byte> EncodeRevocation(ulong requestId, long lease, V3Identity caller = default) =>
        EncodeNumber(requestId, EntryKind.LeaseRevoke, lease, caller);

    /// <summary>Encodes an entry that compacts old revisions.</summary>
    public static ReadOnlyMemory<byte> EncodeCompaction(ulong requestId, long revision) =>
        EncodeNumber(requestId, EntryKind.Compaction, revision, caller: default);

    /// <summary>Encodes an <c>AlarmRequest</c> that activates an alarm.</summary>
    public static ReadOnlyMemory<byte> EncodeActivation(Alarm alarm, SpaceShortage? shortage = null) =>
        EncodeAlarm(AlarmAction.Activate, alarm, shortage);

    /// <summary>Encodes an <c>AlarmRequest</c> that deactivates an alarm.</summary>
    public static ReadOnlyMemory<byte> EncodeDeactivation(Alarm alarm) => EncodeAlarm(AlarmAction.Deactivate, alarm, shortage: null);

    /// <summary>Encodes a <c>LeaseCheckpointRequest</c>. A remaining TTL of 0 clears a checkpoint.</summary>
    public static ReadOnlyMemory<byte> EncodeCheckpoints(IEnumerable<(long Lease, long RemainingTtlSeconds)> leases)
    {
        var (request, checkpoint) = (new ArrayBufferWriter<byte>(), new ArrayBufferWriter<byte>());
        foreach (var (lease, remainingTtlSeconds) in leases)
        {
            checkpoint.ResetWrittenCount();
            var writer = new ProtoWriter(checkpoint);
            writer.Varint(field: 1, (ulong)lease);
            writer.Varint(field: 2, (ulong)remainingTtlSeconds);
            new ProtoWriter(request).Bytes(field: 1, checkpoint.WrittenSpan);
        }

        return request.WrittenMemory;
    }

    /// <summary>Decodes an entry. Returns null for v2 keys, the cluster, a read of users, or an unknown kind.</summary>
    /// <exception cref="WireFormatException">
    /// The envelope is malformed. A malformed body is a <see cref="V3Command.Malformed"/>.
    /// </exception>
    public static V3Command? Decode(ReadOnlyMemory<byte> data) => Decode(EntryEnvelope.Decode(data));

    /// <summary>Decodes the body of an entry. Returns null if it is not for this store. Never throws.</summary>
    public static V3Command? Decode(EntryEnvelope entry) =>
        entry.Kind is (>= EntryKind.Range and <= EntryKind.LeaseCheckpoint) or EntryKind.Authenticate || IsAuthChange(entry.Kind)
            ? DecodeBody(entry.Kind, entry.Body) with
            {
                RequestId = entry.Header.RequestId,
                Caller = CallerOf(entry.Header),
                Rules = (ApplyRules)entry.Header.Rules,
            }
            : null;

    /// <summary>Decodes the client's message. Never throws: the proposer and the applier both get the same verdict.</summary>
    public static V3Command DecodeBody(EntryKind field, ReadOnlyMemory<byte> body)
    {
        try
        {
            return field switch
            {
                EntryKind.Range => new V3Command.Keys(MvccRequestCodec.DecodeRange(body)),
                EntryKind.Put => new V3Command.Keys(MvccRequestCodec.DecodePut(body)),
                EntryKind.DeleteRange => new V3Command.Keys(MvccRequestCodec.DecodeDeleteRange(body)),
                EntryKind.Txn => new V3Command.Keys(MvccRequestCodec.DecodeTxn(body)),
                EntryKind.Compaction => new V3Command.Compaction(ReadVarints(body.Span, fields: 1)[0]),
                EntryKind.LeaseGrant when ReadVarints(body.Span, fields: 2) is [var ttlSeconds, var id] =>
                    new V3Command.Grant(id, ttlSeconds),
                EntryKind.LeaseRevoke => new V3Command.Revocation(ReadVarints(body.Span, fields: 1)[0]),
                EntryKind.Alarm when ReadVarints(body.Span, fields: 3) is [var action, var member, var kind] =>
                    new V3Command.AlarmCommand((AlarmAction)action, new Alarm((ulong)member, (AlarmKind)kind))
                    {
                        Shortage = DecodeShortage(body.Span),
                    },
                EntryKind.LeaseCheckpoint => new V3Command.Checkpoint(DecodeCheckpoints(body.Span)),
                EntryKind.Authenticate => TokenRecord.DecodeEntry(body.Span) is { } token
                    ? new V3Command.Login(token)
                    : new V3Command.Login(Token: null) { AtEtcd = TokenRecord.DecodeEtcdLogin(body.Span) },
                _ when IsAuthChange(field) => new V3Command.AuthChange(V3AuthCodec.DecodeChange(field, body)),
                _ => throw new ArgumentOutOfRangeException(nameof(field), field, "Not a request of the v3 store."),
            };
        }
        catch (WireFormatException malformed)
        {
            return new V3Command.Malformed(field, malformed.Message);
        }
    }

    /// <summary>Whether an entry changes users or roles, or switches authentication.</summary>
    public static bool IsAuthChange(EntryKind kind) => kind is EntryKind.AuthEnable or EntryKind.AuthDisable
        or EntryKind.UserAdd or EntryKind.UserDelete or EntryKind.UserChangePassword or EntryKind.UserGrantRole or EntryKind.UserRevokeRole
        or EntryKind.RoleAdd or EntryKind.RoleDelete or EntryKind.RoleGrantPermission or EntryKind.RoleRevokePermission;

    private static V3Identity CallerOf(EntryHeader header) =>
        new(header.UserName.IsEmpty ? null : AuthName.Decode(header.UserName.Span), header.AuthRevision);

    private static ReadOnlyMemory<byte> EncodeNumber(ulong requestId, EntryKind field, long number, V3Identity caller)
    {
        var request = new ArrayBufferWriter<byte>();
        new ProtoWriter(request).Varint(field: 1, (ulong)number);
        return Encode(requestId, field, request.WrittenSpan, caller);
    }

    private static ReadOnlyMemory<byte> EncodeAlarm(AlarmAction action, Alarm alarm, SpaceShortage? shortage)
    {
        var request = new ArrayBufferWriter<byte>();
        var writer = new ProtoWriter(request);
        writer.Varint(field: 1, (ulong)action);
        writer.Varint(field: 2, alarm.Member);
        writer.Varint(field: 3, (ulong)alarm.Kind);
        if (shortage is not null)
        {
            writer.Bytes(ShortageField, shortage.Encode());
        }

        return request.WrittenMemory;
    }

    private static SpaceShortage? DecodeShortage(ReadOnlySpan<byte> data)
    {
        var reader = new ProtoReader(data);
        while (reader.Next())
        {
            if (reader is { Field: ShortageField, WireType: LengthDelimited })
            {
                return SpaceShortage.Decode(reader.Bytes());
            }

            reader.Skip();
        }

        return null;
    }

    private static ImmutableArray<(long Lease, long RemainingTtlSeconds)> DecodeCheckpoints(ReadOnlySpan<byte> data)
    {
        var leases = ImmutableArray.CreateBuilder<(long, long)>();
        var reader = new ProtoReader(data);
        while (reader.Next())
        {
            if (reader.Field == 1)
            {
                var lease = ReadVarints(reader.Bytes(), fields: 2);
                leases.Add((lease[0], lease[1]));
            }
            else
            {
                reader.Skip();
            }
        }

        return leases.ToImmutable();
    }

    /// <summary>Reads the first fields of a message as varints. A missing field is 0.</summary>
    private static long[] ReadVarints(ReadOnlySpan<byte> data, int fields)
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
