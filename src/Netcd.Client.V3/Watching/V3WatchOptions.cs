namespace Netcd.Client.V3.Watching;

/// <summary>Where a watch starts, and what it reports.</summary>
public sealed record V3WatchOptions
{
    /// <summary>The first revision to report; zero for the changes after the watch is established.</summary>
    public long StartRevision { get; init; }

    /// <summary>
    /// Whether the revision before <see cref="StartRevision"/> is that of a read. A cluster below it was then restored or emptied, and the
    /// watch throws <see cref="WatchCanceledException"/> instead of waiting for that revision.
    /// </summary>
    public bool ContinuesRead { get; init; }

    /// <summary>Whether changes include the entry that they replace.</summary>
    public bool IncludePrevious { get; init; }

    /// <summary>Whether the watch has an empty batch when it loses its stream, and another when it has resumed.</summary>
    internal bool ReportsInterruptions { get; init; }
}
