using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Watching;

namespace Netcd.Client.V3.Contents;

/// <summary>All keys with a prefix at one revision, maintained from a watch. Immutable.</summary>
public sealed class PrefixContent
{
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(100);

    private static readonly ImmutableSortedDictionary<V3Bytes, V3Entry> NoEntries = ImmutableSortedDictionary.Create<V3Bytes, V3Entry>(
        Comparer<V3Bytes>.Create(static (first, second) => first.Span.SequenceCompareTo(second.Span)));

    private PrefixContent(ImmutableSortedDictionary<V3Bytes, V3Entry> entries, long revision) => (Entries, Revision) = (entries, revision);

    /// <summary>The entries by their whole key, in key order.</summary>
    public ImmutableSortedDictionary<V3Bytes, V3Entry> Entries { get; }

    /// <summary>The revision that the entries show. It goes back if the cluster is restored.</summary>
    public long Revision { get; }

    /// <summary>Returns the content that a listing shows.</summary>
    public static PrefixContent Of(V3Listing listing)
    {
        ArgumentNullException.ThrowIfNull(listing);
        return new(NoEntries.AddRange(listing.Entries.Select(static entry => KeyValuePair.Create(entry.Key, entry))), listing.Revision);
    }

    /// <summary>
    /// Yields the content now, and again after each change, until the enumeration stops. A transaction is never seen in part. It waits
    /// through outages, and lists the keys again after a compaction or a restore.
    /// </summary>
    /// <param name="client">The client of the cluster.</param>
    /// <param name="prefix">The prefix, which need not have keys.</param>
    /// <param name="cancellationToken">Stops the enumeration.</param>
    /// <exception cref="NetcdV3Exception">The cluster refused a request, for example because the user may not read the keys.</exception>
    public static async IAsyncEnumerable<PrefixContent> WatchAsync(
        INetcdV3Client client, V3Bytes prefix, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        var range = V3KeyRange.Prefix(prefix);
        while (true)
        {
            var content = Of(await ListAsync(client, range, cancellationToken).ConfigureAwait(false));
            yield return content;
            var options = new V3WatchOptions { StartRevision = content.Revision + 1, ContinuesRead = true };
            var batches = client.WatchAsync(range, options, cancellationToken).GetAsyncEnumerator(CancellationToken.None);
            await using var disposer = batches.ConfigureAwait(false);
            while (await TryMoveNextAsync(batches).ConfigureAwait(false))
            {
                if (batches.Current.Changes.Count > 0)
                {
                    yield return content = content.After(batches.Current);
                }
            }
        }
    }

    /// <summary>Returns the content after the next batch of a watch.</summary>
    public PrefixContent After(V3WatchBatch batch)
    {
        ArgumentNullException.ThrowIfNull(batch);
        var entries = Entries;
        foreach (var (kind, entry, _) in batch.Changes)
        {
            entries = kind == V3ChangeKind.Delete ? entries.Remove(entry.Key) : entries.SetItem(entry.Key, entry);
        }

        return new PrefixContent(entries, batch.Revision);
    }

    private static async Task<V3Listing> ListAsync(INetcdV3Client client, V3KeyRange range, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await client.ListAsync(range, options: null, cancellationToken).ConfigureAwait(false);
            }
            catch (NetcdV3Exception failure) when (failure.IsTransient || failure.Message == V3Errors.Compacted)
            {
                var time = (client as NetcdV3Client)?.Options.Time ?? TimeProvider.System;
                await Task.Delay(RetryPause, time, cancellationToken).ConfigureAwait(false);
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
