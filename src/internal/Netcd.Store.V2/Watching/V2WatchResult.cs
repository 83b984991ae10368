namespace Netcd.Store.V2.Watching;

/// <summary>The result of starting a v2 watch.</summary>
public closed record V2WatchResult
{
    /// <summary>The watch has started. The caller must dispose the watcher.</summary>
    public sealed record Watching(V2Watcher Watcher) : V2WatchResult;

    /// <summary>The history no longer reaches back to the requested index.</summary>
    /// <param name="Error">The error for the client.</param>
    /// <param name="FirstIndex">The first index from which a watch can start.</param>
    public sealed record Refused(V2StoreError Error, ulong FirstIndex) : V2WatchResult;
}
