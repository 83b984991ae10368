using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.History;

/// <summary>A change to a key, as a watch reports it.</summary>
/// <param name="Record">The change.</param>
/// <param name="Previous">The key at the previous revision, if it was requested, existed and is not compacted.</param>
public readonly record struct MvccChange(KeyRecord Record, KeyRecord? Previous)
{
    /// <summary>The memory of a change besides its stored bytes.</summary>
    private const int OverheadBytes = 160;

    private const int CopiedBytesMax = 16 << 20;

    /// <summary>The memory that the change takes while it waits for a client.</summary>
    public long MemoryBytes => (long)StoredBytes + OverheadBytes;

    internal int StoredBytes => Record.StoredBytes + (Previous?.StoredBytes ?? 0);

    /// <summary>Whether sending the change reads a value from the store, which needs a hold and may wait for the disk.</summary>
    public bool NeedsHold(bool withPrevious) => Record.IsExternal || (withPrevious && Previous is { IsExternal: true });

    /// <summary>
    /// Copies changes that may wait for a slow client, since a stored record keeps its whole block alive. The readers of a huge revision
    /// all share the blocks instead.
    /// </summary>
    /// <returns>The memory that the changes take.</returns>
    internal static long Detach(List<MvccChange> changes)
    {
        var bytes = changes.Sum(static change => change.MemoryBytes);
        for (var i = 0; bytes <= CopiedBytesMax && i < changes.Count; i++)
        {
            changes[i] = new MvccChange(changes[i].Record.Copy(), changes[i].Previous?.Copy());
        }

        return bytes;
    }
}
