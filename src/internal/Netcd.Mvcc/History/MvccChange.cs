using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.History;

/// <summary>A change to a key, as a watch reports it.</summary>
/// <param name="Record">The change.</param>
/// <param name="Previous">The key at the previous revision, if it was requested, existed and is not compacted.</param>
public readonly record struct MvccChange(KeyRecord Record, KeyRecord? Previous)
{
    internal int StoredBytes => Record.StoredBytes + (Previous?.StoredBytes ?? 0);

    /// <summary>Whether sending the change needs a hold on the values.</summary>
    internal bool IsExternal => Record.IsExternal || Previous is { IsExternal: true };

    /// <summary>Copies a change that may wait for a slow client, since the stored record would keep its whole block alive.</summary>
    internal MvccChange Copy() => new(Record.Copy(), Previous?.Copy());
}
