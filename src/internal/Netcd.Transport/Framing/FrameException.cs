namespace Netcd.Transport.Framing;

/// <summary>The peer violated the protocol, and the connection must be closed.</summary>
internal sealed class FrameException(string message) : IOException(message);
