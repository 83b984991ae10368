using Netcd.Mvcc.History;
using Netcd.Mvcc.Values;

namespace Netcd.Mvcc.Watching;

/// <summary>The changes taken from a feed.</summary>
/// <param name="Revisions">The revisions in order, each with all its changes, including those to unsubscribed keys.</param>
/// <param name="FirstMissed">The first revision that must be read from the history, or null if none was missed.</param>
/// <param name="Next">The revision at which the feed continues.</param>
/// <param name="Values">Keeps the previous values readable.</param>
public readonly record struct FeedBatch(IReadOnlyList<IReadOnlyList<MvccChange>> Revisions, long? FirstMissed, long Next, ValuePin Values)
    : IDisposable
{
    /// <summary>The subscribed ranges that have missed changes, each with its first missed revision. Null if any range may have.</summary>
    public IReadOnlyDictionary<RangeItems<ChangeFeed>, long>? MissedRanges { get; init; }

    public void Dispose() => Values.Dispose();
}
