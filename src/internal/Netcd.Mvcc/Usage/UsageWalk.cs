using Netcd.Mvcc.Keys;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Usage;

/// <summary>Receives one key with its usage.</summary>
public delegate void UsageVisitor(ReadOnlySpan<byte> key, KeyUsage usage);

/// <summary>Measures keys from the index, without reading a value. Any thread but the driver: it takes as long as a range.</summary>
internal static class UsageWalk
{
    /// <summary>A reader delays the sweep of a compaction, so the walk registers anew after this many keys.</summary>
    private const int KeysPerReadMax = 4096;

    /// <summary>Visits the keys with a prefix, in order. A later compaction than the view's may take some of their bytes away.</summary>
    public static void Run(MvccView view, ReadOnlySpan<byte> prefix, UsageVisitor visit)
    {
        for (var from = prefix.ToArray(); from is not null;)
        {
            from = RunFrom(view, prefix, from, visit);
        }
    }

    /// <summary>Returns the key at which to go on, or null.</summary>
    private static byte[]? RunFrom(MvccView view, ReadOnlySpan<byte> prefix, ReadOnlySpan<byte> from, UsageVisitor visit)
    {
        using var reading = view.Data.Reads.Enter();
        var walk = new KeyCursor(view.Data.Index, from);
        for (var count = 0; walk.MoveNext() && walk.Current is var newest && newest.Key.StartsWith(prefix); count++)
        {
            if (count == KeysPerReadMax)
            {
                return newest.Key.ToArray();
            }

            visit(newest.Key, Measure(view, newest));
        }

        return null;
    }

    private static KeyUsage Measure(MvccView view, KeyRecord newest)
    {
        var usage = default(KeyUsage);
        var record = newest;
        do
        {
            if (record.Main <= view.Current && !(record.IsTombstone && record.Main <= view.Compacted))
            {
                var isLive = usage.Bytes == 0 && !record.IsTombstone;
                usage = usage.Add(new(Keys: isLive ? 1 : 0, record.FileBytes, HistoryBytes: isLive ? 0 : record.FileBytes));
            }
        }
        while (record.Main > view.Compacted && view.Data.Log.TryFind(Volatile.Read(ref record.Previous), out record));

        return usage;
    }
}
