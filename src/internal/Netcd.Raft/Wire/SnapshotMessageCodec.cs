using System.Buffers;
using Netcd.Raft.Messages;
using Netcd.Wire;

namespace Netcd.Raft.Wire;

/// <summary>Frames a snapshot message whose data is too large to buffer. The data is streamed between a head and a tail.</summary>
public static class SnapshotMessageCodec
{
    /// <summary>The maximum number of bytes before the data.</summary>
    public const int HeadBytesMax = 64 * 1024;

    /// <summary>The maximum number of bytes after the data.</summary>
    public const int TailBytesMax = 1024 * 1024;

    /// <summary>
    /// Returns the head and tail that surround <paramref name="dataBytes"/> bytes of data. The three together form the message.
    /// </summary>
    /// <param name="message">A message with a snapshot.</param>
    /// <param name="dataBytes">The length of the snapshot's data.</param>
    /// <param name="dialect">The recipient's dialect.</param>
    public static (ReadOnlyMemory<byte> Head, ReadOnlyMemory<byte> Tail) Frame(
        Message message, long dataBytes, Dialect dialect)
    {
        Invariant.Holds(message.Snapshot is not null);
        var metadata = MessageCodec.EncodeMetadata(message.Snapshot!, dialect); // Just checked.
        var dataHead = new ArrayBufferWriter<byte>();
        new ProtoWriter(dataHead).BytesHeader(MessageFields.SnapshotData, dataBytes);

        var head = new ArrayBufferWriter<byte>();
        MessageCodec.EncodeBeforeSnapshot(head, message);
        var snapshotBytes = dataHead.WrittenCount + dataBytes + metadata.Length;
        new ProtoWriter(head).BytesHeader(MessageFields.Snapshot, snapshotBytes);
        head.Write(dataHead.WrittenSpan);

        var tail = new ArrayBufferWriter<byte>();
        tail.Write(metadata);
        MessageCodec.EncodeAfterSnapshot(tail, message);
        return (head.WrittenMemory, tail.WrittenMemory);
    }

    /// <summary>
    /// Parses a message up to its snapshot's data. Returns null if <paramref name="start"/> is too short; call it again with more
    /// bytes.
    /// </summary>
    /// <param name="start">The first bytes of the message. They are copied.</param>
    /// <param name="messageBytes">The declared length of the message.</param>
    /// <exception cref="WireFormatException">The bytes cannot start a snapshot message.</exception>
    public static SnapshotMessageHead? ReadHead(ReadOnlySpan<byte> start, long messageBytes)
    {
        start = start[..(int)Math.Min(start.Length, messageBytes)];
        if (FieldOffsets.Find(start, from: 0, end: messageBytes, MessageFields.Snapshot) is { } snapshot)
        {
            if (FieldOffsets.Find(start, snapshot.ContentStart, snapshot.End, MessageFields.SnapshotData) is { } data)
            {
                return new SnapshotMessageHead(start, snapshot, data, messageBytes);
            }

            if (snapshot.End <= start.Length) // etcd 3.8 leaves the field out.
            {
                var none = new FieldOffsets(snapshot.ContentStart, snapshot.ContentStart, snapshot.ContentStart);
                return new SnapshotMessageHead(start, snapshot, none, messageBytes);
            }
        }

        return start.Length < Math.Min(messageBytes, HeadBytesMax)
            ? null
            : throw new WireFormatException($"no snapshot data within {start.Length} bytes of the message");
    }
}
