using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Watching;

namespace Netcd.Client.V3.Contents;

/// <summary>All keys with a prefix at one revision, maintained from a watch. Immutable.</summary>
public sealed class PrefixContent
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private static readonly PrefixContent Empty = new(
        ImmutableSortedDictionary.Create<V3Bytes, V3Entry>(
            Comparer<V3Bytes>.Create(static (first, second) => first.Span.SequenceCompareTo(second.Span))),
        revision: 0, changes: [], isCurrent: false);

    private PrefixContent(
        ImmutableSortedDictionary<V3Bytes, V3Entry> entries, long revision, IReadOnlyList<V3Change> changes, bool isCurrent) =>
        (Entries, Revision, Changes, IsCurrent) = (entries, revision, changes, isCurrent);

    /// <summary>The entries by their whole key, in key order.</summary>
    public ImmutableSortedDictionary<V3Bytes, V3Entry> Entries { get; }

    /// <summary>The revision that the entries show. It goes back if the cluster is restored.</summary>
    public long Revision { get; }

    /// <summary>
    /// The changes that lead from the previous content to this one, each with the entry that it replaces. The first content has a put for
    /// each key. After a compaction or a restore, they are the differences between the two contents.
    /// </summary>
    public IReadOnlyList<V3Change> Changes { get; }

    /// <summary>False from when the client notices that the watch is interrupted until the content has caught up.</summary>
    public bool IsCurrent { get; }

    /// <summary>Returns the content that a listing shows.</summary>
    public static PrefixContent Of(V3Listing listing)
    {
        ArgumentNullException.ThrowIfNull(listing);
        return Empty.ReplaceWith(listing);
    }

    /// <summary>
    /// Yields the content now, after each change, and when <see cref="IsCurrent"/> changes, until the enumeration stops. A transaction is
    /// never seen in part. It waits through outages, and lists the keys again after a compaction or a restore.
    /// </summary>
    /// <param name="client">The client of the cluster.</param>
    /// <param name="prefix">The prefix, which need not have keys.</param>
    /// <param name="cancellationToken">Stops the enumeration.</param>
    /// <exception cref="NetcdV3Exception">The cluster refused a request, for example because the user may not read the keys.</exception>
    public static async IAsyncEnumerable<PrefixContent> WatchAsync(
        INetcdV3Client client, V3Bytes prefix, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        var (range, content) = (V3KeyRange.Prefix(prefix), Empty);
        while (true)
        {
            var listed = content.ReplaceWith(await ListAsync(client, range, options: null, cancellationToken).ConfigureAwait(false));
            await foreach (var next in listed.FollowAsync(client, range, cancellationToken).ConfigureAwait(false))
            {
                yield return content = next;
            }

            if (content.IsCurrent)
            {
                yield return content = content.With(changes: [], isCurrent: false);
            }
        }
    }

    /// <summary>Returns the content after the next batch of a watch.</summary>
    public PrefixContent After(V3WatchBatch batch)
    {
        ArgumentNullException.ThrowIfNull(batch);
        var (entries, changes) = (Entries, new List<V3Change>(batch.Changes.Count));
        foreach (var change in batch.Changes)
        {
            var key = change.Entry.Key;
            changes.Add(change with { Previous = entries.GetValueOrDefault(key) });
            entries = change.Kind == V3ChangeKind.Delete ? entries.Remove(key) : entries.SetItem(key, change.Entry);
        }

        return new PrefixContent(entries, batch.Revision, changes, isCurrent: true);
    }

    private PrefixContent With(IReadOnlyList<V3Change> changes, bool isCurrent) => new(Entries, Revision, changes, isCurrent);

    private PrefixContent ReplaceWith(V3Listing listing)
    {
        var deletions = Entries.Keys.Except(listing.Entries.Select(static entry => entry.Key))
            .Select(key => new V3Change(V3ChangeKind.Delete, new V3Entry(key, Value: default) { ModRevision = listing.Revision }));
        var puts = listing.Entries.Where(entry => entry != Entries.GetValueOrDefault(entry.Key))
            .Select(static entry => new V3Change(V3ChangeKind.Put, entry));
        return After(new V3WatchBatch(listing.Revision, [.. deletions, .. puts]));
    }

    /// <summary>Yields this content and its successors. Completes if only a new listing has the changes.</summary>
    private async IAsyncEnumerable<PrefixContent> FollowAsync(
        INetcdV3Client client, V3KeyRange range, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var options = new V3WatchOptions { StartRevision = Revision + 1, ContinuesRead = true, ReportsInterruptions = true };
        var batches = client.WatchAsync(range, options, cancellationToken).GetAsyncEnumerator(CancellationToken.None);
        await using var disposer = batches.ConfigureAwait(false);

        // Only a watch that is established can report an interruption, so the content waits for the first batch.
        var hasBatch = await TryMoveNextAsync(batches).ConfigureAwait(false);
        var (content, target) = (this, default(V3Listing));
        yield return content;
        for (; hasBatch; hasBatch = await TryMoveNextAsync(batches).ConfigureAwait(false))
        {
            var batch = batches.Current;
            var next = batch.Changes.Count > 0 ? content.After(batch) : content.With(changes: [], isCurrent: !batch.IsInterruption);

            // A watch that resumes does not say when it has caught up. The revisions of the keys do, without their values.
            target = content.IsCurrent || batch.IsInterruption
                ? null
                : target ?? await ListAsync(client, range, new() { KeysOnly = true }, cancellationToken).ConfigureAwait(false);
            if (target is not null && !next.HasReached(target))
            {
                next = next.With(next.Changes, isCurrent: false);
            }

            if (next.Changes.Count > 0 || next.IsCurrent != content.IsCurrent)
            {
                yield return content = next;
            }
        }
    }

    private bool HasReached(V3Listing target) => Revision > target.Revision || (Entries.Count == target.Entries.Count
        && target.Entries.All(entry => entry.ModRevision == Entries.GetValueOrDefault(entry.Key)?.ModRevision));

    private static async Task<V3Listing> ListAsync(
        INetcdV3Client client, V3KeyRange range, V3RangeOptions? options, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await client.ListAsync(range, options, cancellationToken).ConfigureAwait(false);
            }
            catch (NetcdV3Exception failure) when (failure.IsTransient || failure.Message == V3Errors.Compacted)
            {
                await Task.Delay(RetryPause, NetcdV3Client.TimeOf(client), cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Returns false if only a new listing has the changes.</summary>
    private static async ValueTask<bool> TryMoveNextAsync(IAsyncEnumerator<V3WatchBatch> batches)
    {
        try
        {
            return await batches.MoveNextAsync().ConfigureAwait(false);
        }
        catch (WatchCanceledException canceled) when (canceled.CompactRevision > 0)
        {
            return false;
        }
    }
}
