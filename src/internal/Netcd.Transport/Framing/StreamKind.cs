namespace Netcd.Transport.Framing;

/// <summary>The kind of messages that a long-lived connection carries.</summary>
internal enum StreamKind
{
    /// <summary>Everything except appends and snapshots.</summary>
    Message,

    /// <summary>Appends. They have their own stream, so that a large one does not delay heartbeats.</summary>
    Append,
}
