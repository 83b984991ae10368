using System.Buffers;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Transport.Framing;

namespace Netcd.Transport.Tests;

public sealed class HistoryFramingTests
{
    [Fact]
    public async Task Each_append_of_a_stream_has_the_history_with_which_it_was_sent()
    {
        HistoryId?[] histories = [null, default(HistoryId), new(BaseRevision: 21, ulong.MaxValue), new(BaseRevision: 21, ulong.MaxValue)];
        var append = new Message { Type = MessageType.Append, Term = 2, Previous = new EntryId(Term: 2, Index: 5) };
        var output = new ArrayBufferWriter<byte>();
        var encoder = new AppendEncoder(Dialect.Etcd34);
        Array.ForEach(histories, history => encoder.Encode(output, append with { History = history }));

        using var stream = new MemoryStream(output.WrittenSpan.ToArray());
        using var input = new FrameReader(stream, TimeProvider.System, TimeSpan.FromHours(1), CancellationToken.None);
        var decoder = new AppendDecoder(new MemberId(1), new MemberId(2));
        foreach (var history in histories)
        {
            Assert.Equal(history, (await decoder.ReadAsync(input))!.History);
        }
    }
}
