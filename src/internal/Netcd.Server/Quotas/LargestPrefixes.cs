using Netcd.Mvcc;
using Netcd.Server.Scheduling;
using Netcd.Store.V2;
using Netcd.Store.V2.Tree;

namespace Netcd.Server.Quotas;

/// <summary>Finds what fills the stores, on request and without reading a value from disk. Thread-safe.</summary>
public sealed class LargestPrefixes
{
    public const string HistoryAdvice =
        "Old revisions fill the store: give the netcd members --compact-near-quota 1000, so that they compact before it is full.";

    private const int DescribedMax = 5;

    private readonly MvccReader _v3;
    private readonly V2StoreReader _v2;
    private readonly IMemberThreads _threads;
    private readonly Lock _gate = new();
    private Task<Ranking>? _finding;

    internal LargestPrefixes(MvccReader v3, V2StoreReader v2, IMemberThreads threads) => (_v3, _v2, _threads) = (v3, v2, threads);

    /// <summary>Walks both stores on a thread of its own. Concurrent callers share one walk.</summary>
    public Task<Ranking> FindAsync()
    {
        lock (_gate)
        {
            return _finding is { IsCompleted: false } ? _finding : _finding = WalkAsync();
        }
    }

    /// <summary>Whether a compaction would free at least a quarter, which takes a full store well below its limit.</summary>
    public static bool IsFilledByHistory(long bytes, long historyBytes) => 4 * historyBytes >= bytes;

    private async Task<Ranking> WalkAsync()
    {
        var v3 = new PrefixRanking(_v3.ReadSize().Bytes);
        var root = _v2.Peek(KeySpaces.Client);
        var v2 = new PrefixRanking(root?.KeyBytes ?? 0);
        var historyBytes = 0L;
        await _threads.Run(() =>
        {
            _v3.MeasureKeys((key, usage) =>
            {
                historyBytes += usage.HistoryBytes;
                v3.Add(key, usage);
            });
            if (root is { } directory)
            {
                Rank(directory, v2);
            }
        });
        return new Ranking(v2.Finish(), v3.Finish()) { V3HistoryBytes = historyBytes };
    }

    /// <summary>Returns the size of the largest subdirectory. Hidden names are left out, since they may be secrets.</summary>
    private static long Rank(StoreNode directory, PrefixRanking ranking)
    {
        var largestBytes = 0L;
        var large = directory.Children.Where(child => child.KeyBytes >= ranking.BytesMin && child.Path.Name is not [(byte)'_', ..]);
        foreach (var child in large)
        {
            var name = child.Path.Span[KeySpaces.Client.Span.Length..];
            if (child.IsDirectory)
            {
                var largestChildBytes = child.Path.Depth <= PrefixRanking.DepthMax ? Rank(child, ranking) : 0;
                ranking.Offer([.. name, (byte)'/'], new(child.KeyCount, child.KeyBytes, HistoryBytes: 0), largestChildBytes);
                largestBytes = Math.Max(largestBytes, child.KeyBytes);
            }
            else if (directory.Path == KeySpaces.Client)
            {
                ranking.Offer(name, new(Keys: 1, child.KeyBytes, HistoryBytes: 0), largestChildBytes: 0);
            }
        }

        return largestBytes;
    }

    /// <summary>Up to ten prefixes of each store, the largest first. One may lie within another.</summary>
    public sealed record Ranking(IReadOnlyList<MeasuredPrefix> V2, IReadOnlyList<MeasuredPrefix> V3)
    {
        /// <summary>What a compaction can free in the whole v3 store.</summary>
        internal long V3HistoryBytes { get; init; }

        /// <summary>Names those of v3, for the log.</summary>
        internal string DescribeV3() =>
            string.Join(", ", V3.Take(DescribedMax).Select(static found => found.Describe()).DefaultIfEmpty("none has 1 %"));
    }
}
