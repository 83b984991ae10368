using System.Diagnostics.CodeAnalysis;
using Netcd.Mvcc.History;
using Netcd.Mvcc.Values;

namespace Netcd.Mvcc.Watching;

/// <summary>The changes that a feed collects until they are taken. Another thread may drop them, even while they are sent.</summary>
public sealed class FeedBatch : IDisposable
{
    private readonly List<IReadOnlyList<MvccChange>> _revisions = []; // Also the lock between its reader and a drop.
    private int _readCount;
    private long _bytes;
    private long _largestBytes;

    /// <summary>The revisions in order, each with all its changes, including those to unsubscribed keys.</summary>
    /// <remarks>For a client's feed, use <see cref="TryRead"/>.</remarks>
    public IReadOnlyList<IReadOnlyList<MvccChange>> Revisions => _revisions;

    /// <summary>The first revision that was not queued and must be read from the history, or null if none was missed.</summary>
    public long? FirstMissed { get; internal set; }

    /// <summary>The subscribed ranges that have missed changes, each with its first missed revision. Null if any range may have.</summary>
    public Dictionary<RangeItems<ChangeFeed>, long>? MissedRanges { get; internal set; }

    /// <summary>The first revision that was dropped unread, if any. Final once <see cref="TryRead"/> has returned false.</summary>
    public long? FirstDropped { get; private set; }

    /// <summary>The revision at which the feed continues.</summary>
    public long Next { get; internal set; }

    /// <summary>Keeps the values readable that are not part of the changes.</summary>
    internal ValuePin? Values { get; set; }

    /// <summary>Its memory besides the largest revision.</summary>
    internal long CountedBytes => _bytes - _largestBytes;

    /// <summary>Returns the changes of the next revision.</summary>
    public bool TryRead([NotNullWhen(true)] out IReadOnlyList<MvccChange>? changes)
    {
        lock (_revisions)
        {
            changes = _readCount < _revisions.Count ? _revisions[_readCount++] : null;
            return changes is not null;
        }
    }

    public void Dispose()
    {
        Values?.Dispose();
        Values = null;
        Drop(); // Its feed still refers to it.
        MissedRanges = null;
    }

    internal long CountBytesWith(QueuedRevision revision) => _bytes + revision.Bytes - Math.Max(_largestBytes, revision.Bytes);

    /// <summary>Only before it is taken. The caller holds the lock of the feeds.</summary>
    internal void Add(QueuedRevision revision)
    {
        _revisions.Add(revision.Changes);
        _bytes += revision.Bytes;
        _largestBytes = Math.Max(_largestBytes, revision.Bytes);
    }

    /// <summary>Lets go of the revisions, and returns their size.</summary>
    internal long Drop()
    {
        lock (_revisions)
        {
            if (_readCount < _revisions.Count)
            {
                FirstDropped = _revisions[_readCount][0].Record.Main;
            }

            var bytes = _bytes;
            _bytes = _largestBytes = 0;
            _revisions.Clear();
            _revisions.Capacity = 0;
            return bytes;
        }
    }
}
