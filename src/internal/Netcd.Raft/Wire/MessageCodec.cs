using System.Buffers;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Wire;

namespace Netcd.Raft.Wire;

/// <summary>Encodes and decodes Raft messages byte for byte as etcd does (raftpb.Message), followed by the history.</summary>
/// <remarks>Does not handle snapshot data, which <see cref="SnapshotMessageCodec"/> streams.</remarks>
public static class MessageCodec
{
    /// <summary>
    /// The maximum size in bytes of a message without snapshot data. Far above a full append, and above the largest entry that may be
    /// sent alone.
    /// </summary>
    public const int MessageBytesMax = 128 * 1024 * 1024;

    /// <summary>The maximum number of entries in a message. More than a full append of the smallest entries has.</summary>
    internal const int EntriesMax = 256 * 1024;

    /// <summary>
    /// The type of a proposal that is bound to a term. etcd ignores unknown types. It would forward an ordinary proposal
    /// into a later term, if it had replaced the leader's process while the message was on its way.
    /// </summary>
    internal const ulong BoundProposalType = 100;

    // etcd writes a snapshot field into every message, usually an empty one.
    private static readonly byte[] NoSnapshot23 = EncodeMetadata(new() { Id = EntryId.Zero }, Dialect.Etcd23);
    private static readonly byte[] NoSnapshot34 = EncodeMetadata(new() { Id = EntryId.Zero }, Dialect.Etcd34);

    public static void Encode(IBufferWriter<byte> output, Message message, Dialect dialect)
    {
        EncodeBeforeSnapshot(output, message);
        var metadata = message.Snapshot is { } snapshot ? EncodeMetadata(snapshot, dialect) : NoSnapshot(dialect);
        new ProtoWriter(output).Bytes(MessageFields.Snapshot, metadata);
        EncodeAfterSnapshot(output, message);
    }

    /// <summary>Decodes a message and skips any snapshot data. Copies what it keeps, so <paramref name="input"/> can be reused.</summary>
    /// <exception cref="WireFormatException">The bytes are not a valid message.</exception>
    public static Message Decode(ReadOnlySpan<byte> input)
    {
        var parts = new MessageBuilder();
        parts.Read(input);
        return parts.ToMessage();
    }

    /// <summary>Reads the message type from the first bytes, where etcd writes it. Returns null if it is not there.</summary>
    public static MessageType? PeekType(ReadOnlySpan<byte> start)
    {
        const byte TypeTag = MessageFields.Type << 3;
        return start.Length > 1 && start[0] == TypeTag && start[1] < 0x80 ? (MessageType)start[1] : null;
    }

    internal static void EncodeBeforeSnapshot(IBufferWriter<byte> output, Message message)
    {
        var writer = new ProtoWriter(output);
        writer.Varint(MessageFields.Type, message is { Type: MessageType.Propose, Term: > 0 } ? BoundProposalType : (ulong)message.Type);
        writer.Varint(MessageFields.To, message.To.Value);
        writer.Varint(MessageFields.From, message.From.Value);
        writer.Varint(MessageFields.Term, message.Term);
        writer.Varint(MessageFields.PreviousTerm, message.Previous.Term);
        writer.Varint(MessageFields.PreviousIndex, message.Previous.Index);
        foreach (var entry in message.Entries)
        {
            writer.BytesHeader(MessageFields.Entries, EntryCodec.SizeBytes(entry));
            EntryCodec.Encode(output, entry);
        }

        writer.Varint(MessageFields.Commit, message.Commit);
    }

    internal static byte[] EncodeMetadata(SnapshotMetadata metadata, Dialect dialect)
    {
        var encoded = new ArrayBufferWriter<byte>();
        SnapshotMetadataCodec.Encode(encoded, metadata, dialect);
        var field = new ArrayBufferWriter<byte>();
        new ProtoWriter(field).Bytes(MessageFields.SnapshotMetadata, encoded.WrittenSpan);
        return field.WrittenSpan.ToArray();
    }

    internal static void EncodeAfterSnapshot(IBufferWriter<byte> output, Message message)
    {
        var writer = new ProtoWriter(output);
        writer.Bool(MessageFields.Reject, message.Reject);
        writer.Varint(MessageFields.RejectHint, RejectHints.Encode(message));
        if (!message.Context.IsEmpty)
        {
            writer.Bytes(MessageFields.Context, message.Context.Span);
        }

        if (message.History is { } history)
        {
            writer.Varint(MessageFields.HistoryBase, history.BaseRevision);
            writer.Varint(MessageFields.HistoryValue, history.Value);
        }
    }

    private static byte[] NoSnapshot(Dialect dialect) => dialect switch
    {
        Dialect.Etcd23 => NoSnapshot23,
        Dialect.Etcd34 => NoSnapshot34,
        _ => throw new InvariantViolatedException($"peer dialect {dialect}"),
    };
}
