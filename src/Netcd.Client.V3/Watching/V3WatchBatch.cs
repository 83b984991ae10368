namespace Netcd.Client.V3.Watching;

/// <summary>The changes of one or more whole revisions: a transaction is never split.</summary>
/// <param name="Revision">All changes up to this revision are delivered. To resume later, start at the next one.</param>
/// <param name="Changes">The changes, in order. Empty in the first batch, and in the progress reports of an idle watch.</param>
public sealed record V3WatchBatch(long Revision, IReadOnlyList<V3Change> Changes)
{
    /// <summary>Whether the batch only reports that the watch has lost its stream. The next batch shows that it has resumed.</summary>
    internal bool IsInterruption { get; init; }
}
