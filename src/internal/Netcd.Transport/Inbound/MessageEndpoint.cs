using System.Buffers;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Raft;
using Netcd.Raft.Messages;
using Netcd.Raft.Wire;
using Netcd.Transport.Framing;
using Netcd.Wire;

namespace Netcd.Transport.Inbound;

/// <summary>Serves <c>POST /raft</c>: one message, which may be a snapshot.</summary>
internal sealed class MessageEndpoint(LocalMember local, PeerAdmission admission, MessageIntake intake, PeerSet peers)
{
    private const int ChunkBytes = 64 * 1024;

    /// <summary>Fits an append of 1 MiB, or one with a single entry of up to 10 MB (the limit of a client's form), with headroom.</summary>
    private const int BodyBytesMax = 32 * 1024 * 1024;

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (!admission.TryAdmitPost(exchange))
        {
            return;
        }

        peers.AddSenderAsRemote(exchange);
        using var input = PeerRequestBody.Open(exchange, local);
        try
        {
            var start = await input.PeekAsync(seenBytes: 0);
            if (MessageCodec.PeekType(start.Span) == MessageType.Snapshot)
            {
                await ReceiveSnapshotAsync(exchange, input);
            }
            else
            {
                await ReceiveAsync(exchange, await ReadAllAsync(exchange, input));
            }
        }
        catch (WireFormatException failure)
        {
            exchange.AbandonBody();
            admission.LogRejection(exchange, $"error unmarshaling raft message ({failure.Message})");
            TextPage.Write(exchange, statusCode: 400, local.Options.Dialect == Dialect.Etcd23
                ? "error unmarshaling raft message"u8
                : "error unmarshalling raft message"u8);
        }
        catch (Exception failure) when (failure is IOException or TimeoutException)
        {
            exchange.AbandonBody();
            admission.LogRejection(exchange, $"error reading raft message ({failure.Message})");
            TextPage.Write(exchange, statusCode: 400, "error reading raft message"u8);
        }
    }

    private async Task ReceiveAsync(HttpExchange exchange, ReadOnlyMemory<byte> body)
    {
        var message = MessageCodec.Decode(body.Span);
        local.Statistics.RecordReceived(message.From, body.Length);
        if (intake.IsFromRemoved(message) || !intake.TryDeliver(message))
        {
            await RejectAsync(exchange);
            return;
        }

        exchange.StatusCode = 204;
    }

    /// <summary>Writes the error. In the 3.4 dialect, then closes the connection as etcd 3.4 does.</summary>
    private async Task RejectAsync(HttpExchange exchange)
    {
        TextPage.Write(exchange, statusCode: 500, "error processing raft message"u8);
        if (local.Options.Dialect == Dialect.Etcd34)
        {
            await exchange.FlushAsync();
            exchange.Abort();
        }
    }

    /// <summary>Receives a snapshot in the 2.3 dialect, which posts it like any other message: the whole body is the message.</summary>
    private async Task ReceiveSnapshotAsync(HttpExchange exchange, FrameReader input)
    {
        var lengthBytes = ContentLength.Of(exchange) ?? throw new IOException("a snapshot without a length");
        var snapshot = await SnapshotMessageReader.BeginAsync(input, lengthBytes);
        var result = await SnapshotReceiveOperation.RunAsync(snapshot, exchange, local);
        if (result is null)
        {
            exchange.StatusCode = 204;
            return;
        }

        exchange.AbandonBody();
        await RejectAsync(exchange);
    }

    private static async Task<ReadOnlyMemory<byte>> ReadAllAsync(HttpExchange exchange, FrameReader input)
    {
        ThrowIfTooLarge(ContentLength.Of(exchange) ?? 0);
        var body = new ArrayBufferWriter<byte>();
        while (true)
        {
            var read = await input.ReadPartAsync(body.GetMemory(ChunkBytes));
            if (read == 0)
            {
                return body.WrittenMemory;
            }

            body.Advance(read);
            ThrowIfTooLarge(body.WrittenCount);
        }
    }

    private static void ThrowIfTooLarge(long lengthBytes)
    {
        if (lengthBytes > BodyBytesMax)
        {
            throw new FrameException($"a message of more than {BodyBytesMax} bytes");
        }
    }
}
