using Netcd.Raft.Messages;

namespace Netcd.Transport.Framing;

/// <summary>Decodes the messages of one connection. Not thread-safe.</summary>
internal interface IFrameDecoder
{
    /// <summary>Reads the next message. Returns null for a link heartbeat.</summary>
    ValueTask<Message?> ReadAsync(FrameReader input);
}
