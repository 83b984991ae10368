using System.Buffers;
using Netcd.Raft;
using Netcd.Raft.Log;
using Netcd.Raft.Messages;
using Netcd.Raft.Wire;
using Netcd.Transport;
using Netcd.Transport.Framing;
using Netcd.Transport.Inbound;
using Netcd.Wire;

namespace Netcd.Fuzz.Targets;

/// <summary>
/// The two streams between members, and a snapshot. The first byte of an input chooses among them, and the second says in what pieces
/// the rest arrives.
/// </summary>
internal sealed class PeerFrameTarget : IFuzzTarget, IPeerReceiver
{
    private static readonly StreamKind[] Streams = [StreamKind.Message, StreamKind.Append];

    private static readonly Message Append = new()
    {
        Type = MessageType.Append,
        From = new(1),
        To = new(2),
        Term = 3,
        Previous = new(3, 4),
        Entries = [new Entry { Type = EntryType.Normal, Id = new(3, 5), Data = "data"u8.ToArray() }],
        Commit = 4,
        History = new(BaseRevision: 6, Value: 7),
    };

    public IEnumerable<byte[]> Seeds =>
    [
        .. from dialect in Enum.GetValues<Dialect>()
           from sample in Streams.Select(kind => SampleStream(kind, dialect, Append)).Append(SampleSnapshot(dialect)).Index()
           from pieceBytes in (byte[])[0, 5]
           select (byte[])[(byte)sample.Index, pieceBytes, .. sample.Item],
        [0, 0, .. SampleStream(Streams[0], Dialect.Etcd34, Append with { Context = new byte[70_000] })], // More than the reader's buffer.
    ];

    public IEnumerable<string> Words =>
    [
        "\xff\xff\xff\xff\x07", "\xff\xff\xff\xff\xff\xff\xff\xff\x7f", "\xff\xff\xff\xff\xff\xff\xff\xff\xff\x01", "\x7b\x7c",
        "\0\0\0\0\x1f\xff\xff\xff", "\0\0\0\0\0\x04\0\0", "\x7f\xff\xff\xff\xff\xff\xff\xff",
    ];

    public void Run(byte[] input)
    {
        if (input is not [var choice, var pieceBytes, .. var frames])
        {
            return;
        }

        using var stream = new PiecemealStream(frames, pieceBytes == 0 ? frames.Length : pieceBytes);
        using var reader = new FrameReader(stream, TimeProvider.System, Timeout.InfiniteTimeSpan, CancellationToken.None);
        try
        {
            var kind = choice % (Streams.Length + 1);
            (kind < Streams.Length ? ReadStreamAsync(Streams[kind], reader) : ReadSnapshotAsync(reader)).GetAwaiter().GetResult();
        }
        catch (Exception refusal) when (refusal is IOException or WireFormatException)
        {
        }
    }

    public async Task ReceiveSnapshotAsync(
        Stream data, Func<Message> readMessage, Func<Memory<byte>, ValueTask<int>> readBackend, CancellationToken cancellationToken)
    {
        await data.CopyToAsync(Stream.Null, cancellationToken);
        readMessage();
        await readBackend(new byte[16]);
    }

    public bool TryReceive(Message message) => throw new NotSupportedException();

    public void ReportUnreachable(MemberId member) => throw new NotSupportedException();

    public void ReportConnectionRefused(MemberId member) => throw new NotSupportedException();

    public void ReportSnapshot(MemberId member, bool isReceived) => throw new NotSupportedException();

    public bool IsRemoved(MemberId member) => throw new NotSupportedException();

    public void ReportOwnRemoval() => throw new NotSupportedException();

    /// <summary>Ends with an exception, at the latest at the end of the input.</summary>
    private static async Task ReadStreamAsync(StreamKind kind, FrameReader reader)
    {
        var decoder = StreamKinds.CreateDecoder(kind, Append.From, Append.To);
        while (true)
        {
            await decoder.ReadAsync(reader);
        }
    }

    private async Task ReadSnapshotAsync(FrameReader reader)
    {
        var messageBytes = await reader.ReadUInt64Async();
        if (MessageCodec.PeekType((await reader.PeekAsync(seenBytes: 0)).Span) == MessageType.Snapshot && messageBytes <= long.MaxValue)
        {
            var snapshot = await SnapshotMessageReader.BeginAsync(reader, (long)messageBytes);
            await snapshot.DeliverAsync(this, CancellationToken.None);
        }
    }

    private static byte[] SampleStream(StreamKind kind, Dialect dialect, Message first)
    {
        var output = new ArrayBufferWriter<byte>();
        var encoder = StreamKinds.CreateEncoder(kind, dialect);
        encoder.Encode(output, first);
        encoder.EncodeLinkHeartbeat(output);
        encoder.Encode(output, Append with { Previous = new(3, 5), Reject = true, RejectHint = 2, Context = "context"u8.ToArray() });
        return output.WrittenSpan.ToArray();
    }

    private static byte[] SampleSnapshot(Dialect dialect)
    {
        var metadata = new SnapshotMetadata { Id = new(3, 4), Voters = [new(1)], Learners = dialect == Dialect.Etcd23 ? [] : [new(2)] };
        var data = "{}"u8;
        var (head, tail) = SnapshotMessageCodec.Frame(
            Append with { Type = MessageType.Snapshot, Entries = [], Snapshot = metadata }, data.Length, dialect);
        var length = new ArrayBufferWriter<byte>();
        BigEndian.Write(length, (ulong)(head.Length + data.Length + tail.Length));
        return [.. length.WrittenSpan, .. head.Span, .. data, .. tail.Span, .. "db"u8];
    }

    private sealed class PiecemealStream(byte[] bytes, int pieceBytes) : MemoryStream(bytes)
    {
        public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
            base.ReadAsync(buffer[..Math.Min(buffer.Length, pieceBytes)], cancellationToken);
    }
}
