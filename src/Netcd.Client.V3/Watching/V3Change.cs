using Netcd.Client.V3.Keys;
using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Watching;

/// <summary>A change of one key.</summary>
/// <param name="Kind">Whether the key was written or deleted.</param>
/// <param name="Entry">The new entry. After a delete it holds only the key and the revision of the delete.</param>
/// <param name="Previous">The entry before the change, if it was requested, existed and is not compacted.</param>
public sealed record V3Change(V3ChangeKind Kind, V3Entry Entry, V3Entry? Previous = null)
{
    internal static V3Change Of(Event change) => new(
        change.Type == Event.Types.EventType.Delete ? V3ChangeKind.Delete : V3ChangeKind.Put,
        V3Entry.Of(change.Kv),
        change.PrevKv is { } previous ? V3Entry.Of(previous) : null);
}
