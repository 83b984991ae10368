using Netcd.Raft.Log;

namespace Netcd.Server.Storage;

internal enum WalEvent
{
    /// <summary>A write and all before it are in the file.</summary>
    Written,

    /// <summary>A write and all before it are durable.</summary>
    Synced,

    /// <summary>A write has failed because the disk is full. It is retried at each tick.</summary>
    NoSpace,

    SpaceFound,
}

/// <summary>What the disk has done, for the driver.</summary>
/// <param name="Event">The kind of progress.</param>
/// <param name="Write">The write that is written or synced.</param>
/// <param name="File">The file that found no space.</param>
internal readonly record struct WalProgress(WalEvent Event, LogWrite? Write, string? File);
