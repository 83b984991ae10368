namespace Netcd.TestKit.Histories;

/// <summary>One change of one key.</summary>
/// <param name="Index">Its position in the store's sequence (modifiedIndex).</param>
/// <param name="Key">The key that changed.</param>
/// <param name="Action">The event's action: set, create, update, compareAndSwap, delete, compareAndDelete or expire.</param>
/// <param name="Value">The new value, or null after a deletion.</param>
public sealed record WatchedEvent(ulong Index, string Key, string Action, string? Value)
{
    /// <summary>The event that an acknowledged write must have caused.</summary>
    public static WatchedEvent Of(Operation write)
    {
        ArgumentNullException.ThrowIfNull(write);
        return new WatchedEvent(write.Outcome.Index, write.Key, ActionOf(write.Kind), write.Value);
    }

    private static string ActionOf(OperationKind kind) => kind switch
    {
        OperationKind.Set => "set",
        OperationKind.Create => "create",
        OperationKind.Update => "update",
        OperationKind.CompareAndSwap => "compareAndSwap",
        OperationKind.Delete => "delete",
        OperationKind.CompareAndDelete => "compareAndDelete",
        _ => throw new ArgumentOutOfRangeException(nameof(kind), kind, "No watcher is told of it."),
    };
}

/// <summary>The events that one watch received, from its start index on.</summary>
/// <param name="Name">Describes the watch, for reports.</param>
/// <param name="Path">A key, or a directory that was watched recursively.</param>
/// <param name="From">The start index.</param>
/// <param name="CompleteTo">The last index up to which it must have received every event; at least that of its last event.</param>
/// <param name="Events">The events in order of arrival.</param>
public sealed record RecordedWatch(string Name, string Path, ulong From, ulong CompleteTo, IReadOnlyList<WatchedEvent> Events)
{
    /// <summary>Whether an event is within the watch's path and index range.</summary>
    public bool Covers(WatchedEvent shown)
    {
        ArgumentNullException.ThrowIfNull(shown);
        return shown.Index >= From
            && shown.Index <= CompleteTo
            && (Path == "/" || shown.Key == Path || shown.Key.StartsWith(Path + "/", StringComparison.Ordinal));
    }
}
