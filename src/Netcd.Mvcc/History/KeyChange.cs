using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.History;

/// <summary>A change as a watch tells it.</summary>
/// <param name="Record">The change.</param>
/// <param name="Previous">The key one revision before, if it existed, can still be read and was asked for.</param>
public readonly record struct KeyChange(KeyRecord Record, KeyRecord? Previous)
{
    internal int StoredBytes => Record.Stored.Length + (Previous?.Stored.Length ?? 0);

    /// <summary>For a change that may wait for a slow client: the stored one would keep its whole block from being freed.</summary>
    internal KeyChange Copy() => new(Record.Copy(), Previous?.Copy());
}
