using System.Runtime.CompilerServices;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Wire;

namespace Netcd.Transport.Framing;

/// <summary>Decodes the append stream (etcd's msgappv2). Tracks the same log position as the sender's encoder.</summary>
internal sealed class AppendDecoder(MemberId from, MemberId to) : IFrameDecoder
{
    /// <summary>More than the number of minimal entries that fill an append. The same limit as for a full message.</summary>
    private const int EntriesMax = 256 * 1024;

    private EntryId _last;
    private HistoryId? _history;

    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<Message?> ReadAsync(FrameReader input)
    {
        var frame = (AppendFrameType)await input.ReadByteAsync();
        return frame switch
        {
            AppendFrameType.LinkHeartbeat => null,
            AppendFrameType.Entries => await ReadEntriesAsync(input),
            AppendFrameType.FullMessage => await ReadFullMessageAsync(input),
            _ => throw new FrameException($"failed to parse type {(byte)frame} in msgappv2 stream"),
        };
    }

    private async ValueTask<Message> ReadEntriesAsync(FrameReader input)
    {
        var count = await input.ReadUInt64Async();
        if (count > EntriesMax)
        {
            throw new FrameException($"an append declares {count} entries, the limit is {EntriesMax}");
        }

        var entries = new List<Entry>();
        long bytes = 0;
        while ((ulong)entries.Count < count)
        {
            var block = await input.ReadBlockAsync();
            bytes += block.Length;
            if (bytes > FrameReader.BlockBytesMax)
            {
                throw new FrameException($"an append has more than {FrameReader.BlockBytesMax} bytes of entries");
            }

            entries.Add(EntryCodec.Decode(block.Span));
        }

        var message = new Message
        {
            Type = MessageType.Append,
            From = from,
            To = to,
            Term = _last.Term,
            Previous = _last,
            Entries = entries,
            History = _history,
            Commit = await input.ReadUInt64Async(),
        };
        _last = _last with { Index = _last.Index + count };
        return message;
    }

    private async ValueTask<Message> ReadFullMessageAsync(FrameReader input)
    {
        var message = MessageCodec.Decode((await input.ReadBlockAsync()).Span);
        var lastIndex = message.Entries.Count > 0 ? message.Entries[^1].Index : message.Previous.Index;
        _last = new EntryId(message.Term, lastIndex);
        _history = message.History;
        return message;
    }
}
