using System.Text;
using Netcd.Http;
using Netcd.Http.Responses;
using Netcd.Raft.Messages;
using Netcd.Raft.Wire;
using Netcd.Transport.Framing;
using Netcd.Wire;

namespace Netcd.Transport.Inbound;

/// <summary>Serves <c>POST /raft/snapshot</c>: a snapshot message followed by the sender's <c>db</c> file.</summary>
internal sealed class SnapshotEndpoint(LocalMember local, PeerAdmission admission, PeerSet peers)
{
    private const int ChunkBytes = 64 * 1024;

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
            await ReceiveAsync(exchange, input);
        }
        catch (Exception failure) when (failure is IOException or TimeoutException or WireFormatException)
        {
            exchange.AbandonBody();
            admission.LogRejection(exchange, $"failed to decode raft message ({failure.Message})");
            var text = $"failed to decode raft message ({failure.Message})";
            TextPage.Write(exchange, statusCode: 400, Encoding.UTF8.GetBytes(text));
        }
    }

    private async Task ReceiveAsync(HttpExchange exchange, FrameReader input)
    {
        var messageBytes = await input.ReadUInt64Async();
        var start = await input.PeekAsync(seenBytes: 0);
        if (MessageCodec.PeekType(start.Span) != MessageType.Snapshot)
        {
            _ = MessageCodec.Decode((await input.ReadBlockAsync(messageBytes)).Span); // Throws if it is not a valid message at all.
            exchange.AbandonBody();
            TextPage.Write(exchange, statusCode: 400, "wrong raft message type"u8);
            return;
        }

        if (messageBytes > long.MaxValue)
        {
            throw new FrameException("error limit exceeded");
        }

        var snapshot = await SnapshotMessageReader.BeginAsync(input, (long)messageBytes);
        if (await SnapshotReceiveOperation.RunAsync(snapshot, exchange, local) is { } problem)
        {
            exchange.AbandonBody();
            var text = $"failed to process raft message ({problem})";
            TextPage.Write(exchange, statusCode: 500, Encoding.UTF8.GetBytes(text));
            return;
        }

        await DrainAsync(input);
        exchange.StatusCode = 204;
    }

    /// <summary>
    /// Discards the sender's v3 store if this member did not read it. The response must come afterwards, because etcd first writes the
    /// whole body.
    /// </summary>
    private static async Task DrainAsync(FrameReader input)
    {
        var chunk = new byte[ChunkBytes];
        while (await input.ReadPartAsync(chunk) > 0)
        {
        }
    }
}
