namespace Netcd.Client.V3.Keys;

/// <summary>The content of a range at one revision.</summary>
/// <param name="Revision">The revision that was read. A watch from the next one misses nothing.</param>
/// <param name="Entries">The entries, in key order.</param>
public sealed record V3Listing(long Revision, IReadOnlyList<V3Entry> Entries);
