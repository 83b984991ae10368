namespace Netcd.Server.Snapshots;

/// <summary>How much of a leader's snapshot has arrived.</summary>
/// <param name="StartedAt">The timestamp of its first byte.</param>
internal sealed record SnapshotProgress(long StartedAt)
{
    public long Bytes { get; init; }

    /// <summary>Its size, or 0 until the beginning of its <c>db</c> has arrived. The protocol does not announce it.</summary>
    public long ExpectedBytes { get; init; }

    /// <summary>Whether it is complete, and the member reads its keys.</summary>
    public bool IsLoading { get; init; }
}
