using System.Buffers;
using System.Net;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Wire;
using Netcd.TestKit;
using Netcd.TestKit.Fuzzing;
using Netcd.Transport.Framing;
using Netcd.Transport.Inbound;
using Netcd.Wire;

namespace Netcd.Transport.Tests.Framing;

/// <summary>Tests the frames of both stream types, from bytes that etcd wrote to malformed input.</summary>
[Collection(nameof(FrameTests))]
[CollectionDefinition(nameof(FrameTests), DisableParallelization = true)] // One counts the allocations of the whole process.
public sealed class FrameTests
{
    private static readonly MemberId From = new(0xa);
    private static readonly MemberId To = new(0xb);

    [Fact]
    public async Task A_consecutive_append_is_encoded_in_the_compact_form()
    {
        var output = new ArrayBufferWriter<byte>();
        var encoder = new AppendEncoder(Dialect.Etcd23);
        encoder.Encode(output, Append(previousIndex: 4, entries: [5, 6], commit: 4));
        var fullFrameBytes = output.WrittenCount;
        encoder.Encode(output, Append(previousIndex: 6, entries: [7], commit: 6));
        encoder.Encode(output, Append(previousIndex: 7, entries: [], commit: 7));
        encoder.EncodeLinkHeartbeat(output);
        var bytes = output.WrittenSpan.ToArray();

        Assert.Equal(2, bytes[0]);
        Assert.Equal("01" + "0000000000000001" + "0000000000000009" + "08001002" + "1807" + "220178"
            + "0000000000000006" + "01" + "0000000000000000" + "0000000000000007" + "00",
            Convert.ToHexStringLower(bytes[fullFrameBytes..]));
        var decoded = await ReadAllAsync(new AppendDecoder(From, To), bytes);
        Assert.Equal([new(2, 4), new(2, 6), new EntryId(2, 7)], decoded.OfType<Message>().Select(m => m.Previous));
        Assert.Equal([5UL, 6, 7], decoded.OfType<Message>().SelectMany(m => m.Entries).Select(entry => entry.Index));
        Assert.Equal([4UL, 6, 7], decoded.OfType<Message>().Select(m => m.Commit));
        Assert.Null(decoded[^1]);
        Assert.All(decoded.OfType<Message>(), m => Assert.Equal((From, To, 2UL), (m.From, m.To, m.Term)));
    }

    [Fact]
    public async Task A_new_term_or_an_index_gap_is_encoded_in_full()
    {
        var output = new ArrayBufferWriter<byte>();
        var encoder = new AppendEncoder(Dialect.Etcd34);
        Message[] sent =
        [
            Append(previousIndex: 4, entries: [5], commit: 4),
            Append(previousIndex: 9, entries: [10], commit: 9),
            Append(previousIndex: 10, entries: [11], commit: 9) with { Term = 3 },
            Append(previousIndex: 11, entries: [12], commit: 9) with { Term = 3, Previous = new EntryId(3, 11) },
        ];
        foreach (var message in sent)
        {
            encoder.Encode(output, message);
        }

        var decoded = await ReadAllAsync(new AppendDecoder(From, To), output.WrittenSpan.ToArray());
        Assert.Equal(sent.Select(Describe), decoded.OfType<Message>().Select(Describe));
    }

    [Theory]
    [InlineData(Dialect.Etcd23, "000000000000001c08081000180020002800300040004a0812060a001000180050005800")]
    [InlineData(Dialect.Etcd34, "000000000000001e08081000180020002800300040004a0a12080a02280010001800" + "50005800")]
    public async Task The_link_heartbeat_of_the_message_stream_is_etcds(Dialect dialect, string hex)
    {
        var output = new ArrayBufferWriter<byte>();
        new MessageEncoder(dialect).EncodeLinkHeartbeat(output);
        Assert.Equal(hex, Convert.ToHexStringLower(output.WrittenSpan));
        Assert.Equal([null], await ReadAllAsync(new MessageDecoder(), output.WrittenSpan.ToArray()));
    }

    [Theory]
    [InlineData("message", "7fffffffffffffff00")] // Larger than memory.
    [InlineData("message", "000000002000000100")] // One byte more than the limit.
    [InlineData("append", "0200000000200000010a")]
    [InlineData("append", "01ffffffffffffffff00")]
    [InlineData("append", "0100000000000000017fffffffffffffff")]
    [InlineData("append", "03")]
    public async Task A_length_over_the_limit_is_rejected_before_allocation(string stream, string hex)
    {
        var before = GC.GetAllocatedBytesForCurrentThread();
        await Assert.ThrowsAsync<FrameException>(() => ReadAllAsync(DecoderOf(stream), Convert.FromHexString(hex)));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1024 * 1024);
    }

    [Fact]
    public async Task A_large_declared_length_allocates_only_for_the_bytes_received()
    {
        var before = GC.GetTotalAllocatedBytes(precise: true);
        var bytes = Convert.FromHexString("000000001fffffff" + new string('0', 2 * 100_000));
        await Assert.ThrowsAsync<EndOfStreamException>(() => ReadAllAsync(new MessageDecoder(), bytes));
        Assert.InRange(GC.GetTotalAllocatedBytes(precise: true) - before, 0, 16 * 1024 * 1024);
    }

    [Theory]
    [InlineData("message")]
    [InlineData("append")]
    public Task Garbage_causes_only_IO_or_format_errors(string stream)
    {
        var (frames, message) = (ValidFrames(stream), new ArrayBufferWriter<byte>());
        MessageCodec.Encode(message, Append(previousIndex: 4, entries: [5, 6], commit: 4), Dialect.Etcd34);
        byte[] kind = stream == "append" ? [(byte)AppendFrameType.FullMessage] : [];
        return FuzzAsync(
            random => random.Next(2) == 0
                ? Mutation.Of(frames, random)
                : [.. kind, .. Block(Mutate(message.WrittenSpan, random)), .. frames],
            bytes => ReadAllAsync(DecoderOf(stream), bytes));
    }

    /// <summary>As etcd 3.8 encodes it: no field that is not set.</summary>
    [Fact]
    public async Task A_snapshot_message_without_the_data_field_is_delivered()
    {
        var bytes = Convert.FromHexString("0807" + "100b" + "180a" + "2002" + "4a0c" + "120a" + "0a04080a080b" + "1009" + "1802");
        using var stream = new MemoryStream(bytes);
        using var input = new FrameReader(stream, TimeProvider.System, TimeSpan.FromSeconds(60), CancellationToken.None);
        var receiver = new RecordingReceiver();

        await (await SnapshotMessageReader.BeginAsync(input, bytes.Length)).DeliverAsync(receiver, CancellationToken.None);

        var (message, data) = Assert.Single(receiver.Snapshots);
        Assert.Equal((From, To, new EntryId(2, 9)), (message.From, message.To, message.Snapshot!.Id));
        Assert.Equal([From, To], message.Snapshot.Voters.ToArray());
        Assert.Empty(data);
        Assert.Null(SnapshotMessageCodec.ReadHead(bytes.AsSpan(..^1), bytes.Length)); // The data may still come.
    }

    [Theory]
    [InlineData(Dialect.Etcd23)]
    [InlineData(Dialect.Etcd34)]
    public Task A_mutated_snapshot_message_is_delivered_or_refused(Dialect dialect)
    {
        var metadata = new SnapshotMetadata { Id = new EntryId(2, 9), Voters = [From, To], Learners = [] };
        var message = new Message { Type = MessageType.Snapshot, From = From, To = To, Term = 2, Snapshot = metadata };
        var (head, tail) = SnapshotMessageCodec.Frame(message, dataBytes: 2, dialect);
        return FuzzAsync(random => Mutate([.. head.Span, .. "{}"u8, .. tail.Span], random), async bytes =>
        {
            using var stream = new MemoryStream(bytes);
            using var input = new FrameReader(stream, TimeProvider.System, TimeSpan.FromSeconds(60), CancellationToken.None);
            var snapshot = await SnapshotMessageReader.BeginAsync(input, bytes.Length);
            await snapshot.DeliverAsync(new RecordingReceiver(), CancellationToken.None);
        });
    }

    [Fact]
    public void Snapshot_data_that_passes_the_end_of_its_field_is_refused() =>
        Assert.Throws<WireFormatException>(() => SnapshotMessageCodec.ReadHead([0x08, 7, 0x4a, 1, 0x0a, 2, 0, 0], messageBytes: 8));

    /// <summary>Reading from memory completes on the calling thread, so that its allocations can be counted.</summary>
    private static async Task FuzzAsync(Func<Random, byte[]> mutate, Func<byte[], Task> readAsync)
    {
        var random = new Random(FuzzSeed.Value);
        var (inputs, refused) = (LongRun.Inputs(inFull: 4000, inLongRun: 100_000), 0);
        for (var i = 0; i < inputs; i++)
        {
            var bytes = mutate(random);
            var (thread, before) = (Environment.CurrentManagedThreadId, GC.GetAllocatedBytesForCurrentThread());
            var failure = await Record.ExceptionAsync(() => readAsync(bytes));
            if (failure is not (null or IOException or WireFormatException))
            {
                throw FuzzSeed.Failure(i, bytes, failure);
            }

            refused += failure is null ? 0 : 1;
            Assert.Equal(thread, Environment.CurrentManagedThreadId);
            Assert.True(GC.GetAllocatedBytesForCurrentThread() - before < 4_000_000, $"{FuzzSeed.Replay}. Input {i} took too much memory.");
        }

        Assert.InRange(refused, 1, inputs - 1);
    }

    private static byte[] Mutate(ReadOnlySpan<byte> message, Random random) =>
        ProtoMutation.Of(message.ToArray(), random, growthBytesMax: 20_000);

    private static byte[] Block(byte[] bytes) => [.. BitConverter.GetBytes(IPAddress.HostToNetworkOrder((long)bytes.Length)), .. bytes];

    /// <summary>Decodes all frames.</summary>
    private static async Task<List<Message?>> ReadAllAsync(IFrameDecoder decoder, byte[] bytes)
    {
        using var stream = new MemoryStream(bytes);
        using var input = new FrameReader(stream, TimeProvider.System, TimeSpan.FromSeconds(60), CancellationToken.None);
        List<Message?> messages = [];
        while ((await input.PeekAsync(seenBytes: 0)).Length > 0)
        {
            messages.Add(await decoder.ReadAsync(input));
        }

        return messages;
    }

    private static byte[] ValidFrames(string stream)
    {
        var output = new ArrayBufferWriter<byte>();
        IFrameEncoder encoder = stream == "append"
            ? new AppendEncoder(Dialect.Etcd34)
            : new MessageEncoder(Dialect.Etcd34);
        encoder.Encode(output, Append(previousIndex: 4, entries: [5, 6], commit: 4));
        encoder.Encode(output, Append(previousIndex: 6, entries: [7], commit: 6));
        encoder.EncodeLinkHeartbeat(output);
        return output.WrittenSpan.ToArray();
    }

    private static IFrameDecoder DecoderOf(string stream) =>
        stream == "append" ? new AppendDecoder(From, To) : new MessageDecoder();

    private static string Describe(Message m) =>
        $"{m.Type} {m.Term} {m.Previous} {string.Join(',', m.Entries.Select(entry => entry.Id))} {m.Commit}";

    private static Message Append(ulong previousIndex, ulong[] entries, ulong commit) => new()
    {
        Type = MessageType.Append,
        From = From,
        To = To,
        Term = 2,
        Previous = new EntryId(2, previousIndex),
        Entries = [.. entries.Select(index => new Entry
        {
            Type = EntryType.Normal, Id = new EntryId(2, index), Data = new byte[] { (byte)'x' },
        })],
        Commit = commit,
    };
}
