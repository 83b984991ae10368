using Netcd.Mvcc.Records;

namespace Netcd.Server.Backup.Indexing;

/// <summary>Says what a caller will use of the keys that it reads, so that nothing else is downloaded. It may still get more.</summary>
public sealed record KeyFilter
{
    public static KeyFilter All { get; } = new();

    /// <summary>Chooses the keys.</summary>
    public Func<ReadOnlySpan<byte>, bool> Contains { get; init; } = static _ => true;

    /// <summary>Gets all other fields of a chosen key. Without a need, its value may be empty.</summary>
    public Func<KeyValueFields, bool> NeedsValue { get; init; } = static _ => true;
}
