using System.Buffers;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Wire;

namespace Netcd.Transport.Framing;

/// <summary>
/// Encodes the append stream (etcd's msgappv2). An append that continues from the previous one is sent as just its entries and commit
/// index.
/// </summary>
internal sealed class AppendEncoder(Dialect dialect) : IFrameEncoder
{
    private readonly ArrayBufferWriter<byte> _message = new();
    private EntryId _last;
    private HistoryId? _history;

    public void Encode(IBufferWriter<byte> output, Message message)
    {
        if (message.Previous == _last && message.Previous.Term == message.Term && message.History == _history)
        {
            EncodeEntries(output, message);
            _last = _last with { Index = _last.Index + (ulong)message.Entries.Count };
        }
        else
        {
            EncodeFullMessage(output, message);
            var lastIndex = message.Entries.Count > 0 ? message.Entries[^1].Index : message.Previous.Index;
            _last = new EntryId(message.Term, lastIndex);
            _history = message.History;
        }
    }

    public void EncodeLinkHeartbeat(IBufferWriter<byte> output) => Write(output, AppendFrameType.LinkHeartbeat);

    private static void EncodeEntries(IBufferWriter<byte> output, Message message)
    {
        Write(output, AppendFrameType.Entries);
        BigEndian.Write(output, (ulong)message.Entries.Count);
        foreach (var entry in message.Entries)
        {
            BigEndian.Write(output, (ulong)EntryCodec.SizeBytes(entry));
            EntryCodec.Encode(output, entry);
        }

        BigEndian.Write(output, message.Commit);
    }

    private void EncodeFullMessage(IBufferWriter<byte> output, Message message)
    {
        Write(output, AppendFrameType.FullMessage);
        _message.ResetWrittenCount();
        MessageCodec.Encode(_message, message, dialect);
        BigEndian.Write(output, (ulong)_message.WrittenCount);
        output.Write(_message.WrittenSpan);
    }

    private static void Write(IBufferWriter<byte> output, AppendFrameType frame)
    {
        output.GetSpan(sizeof(byte))[0] = (byte)frame;
        output.Advance(sizeof(byte));
    }
}
