using Netcd.Disk.Objects;
using Netcd.Mvcc.Requests;
using Netcd.Server.Backup.Archive;

namespace Netcd.Server.Backup.Indexing;

/// <summary>Lists the keys that result from a base's index and some stretches of its log, without their values. It blocks.</summary>
internal sealed class KeyMerge(IndexedBase start, IReadOnlyList<Stretch> log)
{
    /// <summary>Each key is compared with each deleted range near it. Beyond that many comparisons at once, a replay is faster.</summary>
    private const long ComparisonsMax = 20_000_000;

    private readonly IKeyTable[] _tables = [start.Index.Keys, .. log.Select(static stretch => stretch.Digest.Table).Distinct()];

    /// <summary>The deleted ranges under the lease 0, and the revocations under theirs.</summary>
    private readonly ILookup<long, KeyWrite> _wide =
        log.SelectMany(static stretch => stretch.Digest.WideWrites.Where(stretch.Has)).ToLookup(static write => write.Lease);

    /// <summary>Yields the keys of a range in order. It holds one page of each table at a time.</summary>
    /// <param name="range">The keys.</param>
    /// <param name="seek">Gets a key, and returns where to continue after it; null for the next key.</param>
    /// <exception cref="ArchiveException">Only a replay can tell.</exception>
    public IEnumerable<IndexedKey> List(KeyRange range, Func<byte[], ReadOnlyMemory<byte>>? seek)
    {
        for (var first = range.Key.ToArray(); first is not null && range.EndsAfter(first);)
        {
            var end = LoadPages(first);
            var keys = Merge(first, key => range.EndsAfter(key) && (end is null || Sorted.Keys.Compare(key, end) < 0));
            foreach (var key in keys)
            {
                yield return key;
            }

            first = end is not null && keys is [.., var last] && seek?.Invoke(last.Key).ToArray() is { } sought
                && Sorted.Keys.Compare(sought, end) > 0 ? sought : end;
        }
    }

    /// <summary>Loads the pages with a key. Returns the first key that is on another page of some table; null if there is none.</summary>
    private byte[]? LoadPages(byte[] key)
    {
        var needed = _tables.Where(table => table.FindNeededPage(key) is not null).ToList();
        var pages = needed.ConvertAll(table => new ListedObject(table.FindNeededPage(key)!, Bytes: 0)); // The filter has ensured it.
        foreach (var (table, content) in needed.Zip(start.Downloads.ReadAll(pages)))
        {
            table.Load(key, content);
        }

        return _tables.Select(table => table.FindPageEnd(key)).OfType<byte[]>().Min(Sorted.Keys);
    }

    private List<IndexedKey> Merge(byte[] first, Func<byte[], bool> isWanted)
    {
        var histories = new SortedDictionary<byte[], (IndexedKey? Old, List<KeyWrite> Writes)>(Sorted.Keys);
        foreach (var key in start.Index.Keys.ReadFrom(first).TakeWhile(key => isWanted(key.Key)))
        {
            histories.Add(key.Key, (key, []));
        }

        foreach (var stretch in log)
        {
            foreach (var write in stretch.Digest.Table.ReadFrom(first).TakeWhile(write => isWanted(write.Key)).Where(stretch.Has))
            {
                if (!histories.TryGetValue(write.Key, out var history))
                {
                    histories.Add(write.Key, history = (null, []));
                }

                history.Writes.Add(write);
            }
        }

        var ranges = _wide[0].Where(write => write.Range.Contains(first) || (IsAfterFirst(write.Key) && isWanted(write.Key))).ToList();
        return (long)ranges.Count * histories.Count > ComparisonsMax
            ? throw new ArchiveException("The log deletes too many ranges.")
            : [.. histories.Select(one => Apply(one.Key, one.Value.Old, one.Value.Writes, ranges)).OfType<IndexedKey>()];

        bool IsAfterFirst(byte[] key) => Sorted.Keys.Compare(key, first) > 0;
    }

    private IndexedKey? Apply(byte[] key, IndexedKey? old, List<KeyWrite> writes, List<KeyWrite> ranges)
    {
        if (writes.Count + _wide.Count == 0)
        {
            return old;
        }

        var leases = writes.Select(static write => write.Lease).Append(old?.Lease ?? 0).Where(static lease => lease != 0).Distinct();
        return writes.Concat(ranges.Where(write => write.Range.Contains(key))).Concat(leases.SelectMany(lease => _wide[lease]))
            .OrderBy(static write => write.Position).Aggregate(old, static (before, write) => write.ApplyTo(before));
    }
}
