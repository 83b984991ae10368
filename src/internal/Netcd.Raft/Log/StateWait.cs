namespace Netcd.Raft.Log;

/// <summary>How far the replacement of a damaged state machine is. Nothing is applied meanwhile.</summary>
internal enum StateWait
{
    None,

    /// <summary>Any snapshot will do from which the log continues.</summary>
    ForSnapshot,

    /// <summary>One was accepted, and is being written.</summary>
    ForDisk,
}
