using Netcd.Mvcc.OldData;
using Netcd.Raft.Log;

namespace Netcd.Server.Compatibility.OldData;

/// <summary>Rewrites each <see cref="AmbiguousEntry"/> that comes from the WAL, so that none is sent on as it is.</summary>
/// <remarks>Raft matches entries by term and index, and the rewritten entry means the same to every netcd.</remarks>
internal static class CanonicalEntries
{
    /// <param name="entries">Log entries or proposals.</param>
    /// <param name="lastRewritten">The index of the last entry that was rewritten; 0 for none.</param>
    /// <returns>The same list if no entry is ambiguous.</returns>
    public static IReadOnlyList<Entry> Of(IReadOnlyList<Entry> entries, out ulong lastRewritten)
    {
        lastRewritten = 0;
        Entry[]? rewritten = null;
        for (var i = 0; i < entries.Count; i++)
        {
            if (entries[i] is { Type: EntryType.Normal } entry && AmbiguousEntry.Rewrite(entry.Data) is { } data)
            {
                rewritten ??= [.. entries];
                (rewritten[i], lastRewritten) = (entry with { Data = data }, entry.Index);
            }
        }

        return rewritten ?? entries;
    }
}
