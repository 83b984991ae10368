using Netcd.Raft.Messages;
using Netcd.Wire;

namespace Netcd.Raft.Wire;

/// <summary>The part of a snapshot message before the snapshot's data.</summary>
public sealed class SnapshotMessageHead
{
    private readonly byte[] _messageStart;
    private readonly byte[] _snapshotStart;
    private readonly long _snapshotRestBytes;

    internal SnapshotMessageHead(ReadOnlySpan<byte> start, FieldOffsets snapshot, FieldOffsets data, long messageBytes)
    {
        if (data.End > snapshot.End || snapshot.End > messageBytes)
        {
            throw new WireFormatException("the data of a snapshot extends past the end of its message");
        }

        _messageStart = start[..snapshot.Start].ToArray();
        _snapshotStart = start[snapshot.ContentStart..data.Start].ToArray();
        _snapshotRestBytes = snapshot.End - data.End;
        HeadBytes = data.ContentStart;
        DataBytes = data.End - data.ContentStart;
        TailBytes = messageBytes - data.End;
        if (TailBytes > SnapshotMessageCodec.TailBytesMax)
        {
            throw new WireFormatException($"{TailBytes} bytes after the snapshot data");
        }
    }

    /// <summary>The number of input bytes before the data. Any further input is already data.</summary>
    public int HeadBytes { get; }

    /// <summary>The length of the data.</summary>
    public long DataBytes { get; }

    /// <summary>The number of message bytes after the data.</summary>
    public long TailBytes { get; }

    /// <summary>Assembles the message, without the data, after all of it was read.</summary>
    /// <param name="tail">The <see cref="TailBytes"/> bytes after the data.</param>
    /// <exception cref="WireFormatException">The bytes are not a snapshot message.</exception>
    public Message Complete(ReadOnlySpan<byte> tail)
    {
        if (tail.Length != TailBytes)
        {
            throw new WireFormatException($"{tail.Length} of {TailBytes} bytes after the snapshot data");
        }

        var parts = new MessageBuilder();
        parts.Read(_messageStart);
        parts.ReadSnapshot(_snapshotStart);
        parts.ReadSnapshot(tail[..(int)_snapshotRestBytes]);
        parts.Read(tail[(int)_snapshotRestBytes..]);
        var message = parts.ToMessage();
        return message.Type == MessageType.Snapshot && message.Snapshot is not null
            ? message
            : throw new WireFormatException($"a message of type {message.Type} with the data of a snapshot");
    }
}
