using Netcd.Raft.Messages;
using Netcd.Raft.Wire;
using Netcd.Transport.Framing;
using Netcd.Wire;

namespace Netcd.Transport.Inbound;

/// <summary>Reads an incoming snapshot message: parses the header and streams the data.</summary>
internal sealed class SnapshotMessageReader
{
    private readonly FrameReader _input;
    private readonly SnapshotMessageHead _head;

    private SnapshotMessageReader(FrameReader input, SnapshotMessageHead head) => (_input, _head) = (input, head);

    /// <summary>Null until the whole message has been received.</summary>
    public Message? Message { get; private set; }

    /// <summary>The length of the snapshot's store data.</summary>
    public long DataBytes => _head.DataBytes;

    /// <summary>Reads the message up to the start of the data.</summary>
    /// <param name="input">Positioned at the start of the message.</param>
    /// <param name="messageBytes">The length of the message.</param>
    /// <exception cref="WireFormatException">It is not a snapshot message.</exception>
    /// <exception cref="EndOfStreamException">The input ends before the snapshot's data.</exception>
    public static async Task<SnapshotMessageReader> BeginAsync(FrameReader input, long messageBytes)
    {
        var seenBytes = 0;
        while (true)
        {
            var start = await input.PeekAsync(seenBytes);
            if (start.Length == seenBytes)
            {
                throw new EndOfStreamException(seenBytes == 0 ? "EOF" : "unexpected EOF");
            }

            if (SnapshotMessageCodec.ReadHead(start.Span, messageBytes) is { } head)
            {
                await input.ReadAsync(head.HeadBytes);
                return new SnapshotMessageReader(input, head);
            }

            seenBytes = start.Length;
        }
    }

    /// <summary>Passes the data and the message to the receiver. Completes when both are on disk.</summary>
    public async Task DeliverAsync(IPeerReceiver receiver, CancellationToken cancellationToken)
    {
        if (_head.DataBytes == 0)
        {
            await ReadTailAsync();
        }

        await using var data = new SnapshotDataStream(_input, _head.DataBytes, ReadTailAsync);
        await receiver.ReceiveSnapshotAsync(
            data,
            () => Message ?? throw new InvalidOperationException("The data was not read to its end."),
            _input.ReadPartAsync,
            cancellationToken);
    }

    private async ValueTask ReadTailAsync()
    {
        var tail = await _input.ReadAsync((int)_head.TailBytes);
        Message = _head.Complete(tail.Span);
    }
}
