namespace Netcd.Transport.Framing;

/// <summary>The first byte of each frame of an append stream.</summary>
internal enum AppendFrameType : byte
{
    LinkHeartbeat = 0,

    /// <summary>Entries and a commit index. The other fields are derived from the previous frame.</summary>
    Entries = 1,

    /// <summary>A complete message.</summary>
    FullMessage = 2,
}
