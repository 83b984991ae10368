using System.Buffers;
using Netcd.Raft.Messages;

namespace Netcd.Transport.Framing;

/// <summary>Encodes the messages of one connection. May be stateful: earlier messages can shorten later ones. Not thread-safe.</summary>
internal interface IFrameEncoder
{
    void Encode(IBufferWriter<byte> output, Message message);

    /// <summary>Writes a link heartbeat, the stream's keep-alive.</summary>
    void EncodeLinkHeartbeat(IBufferWriter<byte> output);
}
