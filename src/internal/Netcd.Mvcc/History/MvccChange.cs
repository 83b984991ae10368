using Netcd.Mvcc.Records;
using Netcd.Mvcc.Values;

namespace Netcd.Mvcc.History;

/// <summary>A change to a key, as a watch reports it.</summary>
/// <remarks>Packed into 32 bytes, since one revision may change every key.</remarks>
public readonly record struct MvccChange
{
    /// <summary>More changes than this are too large to be copied, whatever their keys.</summary>
    internal const int CopiedCountMax = CopiedBytesMax / OverheadBytes;

    /// <summary>The memory of a change besides its stored bytes.</summary>
    private const int OverheadBytes = 160;

    private const int CopiedBytesMax = 16 << 20;

    private readonly ValueReader _values;
    private readonly long[] _words;
    private readonly long[]? _previousWords;
    private readonly int _start;
    private readonly int _previousStart;

    /// <summary>Both records are of one log.</summary>
    internal MvccChange(KeyRecord record, KeyRecord? previous)
    {
        (_words, _start, _values) = record;
        (_previousWords, _previousStart, _) = previous.GetValueOrDefault();
    }

    /// <summary>The change.</summary>
    public KeyRecord Record => new(_words, _start, _values);

    /// <summary>The key at the previous revision, if it was requested, existed and is not compacted.</summary>
    public KeyRecord? Previous => _previousWords is null ? null : new KeyRecord(_previousWords, _previousStart, _values);

    /// <summary>The memory that the change takes while it waits for a client.</summary>
    public long MemoryBytes => (long)StoredBytes + OverheadBytes;

    internal int StoredBytes => Record.StoredBytes + (Previous?.StoredBytes ?? 0);

    public void Deconstruct(out KeyRecord record, out KeyRecord? previous) => (record, previous) = (Record, Previous);

    /// <summary>Whether sending the change reads a value from the store, which needs a hold and may wait for the disk.</summary>
    public bool NeedsPin(bool withPrevious) => Record.IsExternal || (withPrevious && Previous is { IsExternal: true });

    /// <summary>
    /// Copies changes that may wait for a slow client, since a stored record keeps its whole block alive. The readers of a huge revision
    /// all share the blocks instead.
    /// </summary>
    /// <returns>The memory that the changes take.</returns>
    internal static long Detach(List<MvccChange> changes, bool withValues)
    {
        var bytes = changes.Sum(static change => change.MemoryBytes);
        for (var i = 0; bytes <= CopiedBytesMax && i < changes.Count; i++)
        {
            changes[i] = new MvccChange(changes[i].Record.Copy(withValues), changes[i].Previous?.Copy(withValues));
        }

        return bytes;
    }
}
