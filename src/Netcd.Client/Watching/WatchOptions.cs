namespace Netcd.Client.Watching;

/// <summary>Options for a watch.</summary>
public sealed record WatchOptions
{
    /// <summary>Whether changes below the key are included.</summary>
    public bool Recursive { get; init; }

    /// <summary>
    /// The index after which changes are reported, such as the <see cref="Keys.KeyAnswer.StoreIndex"/> of a read. Null to start with a
    /// <see cref="KeyResync"/> that holds the current state of the key, and continue from there.
    /// </summary>
    public ulong? AfterIndex { get; init; }

    /// <summary>
    /// Called each time a member does not respond or its response is cut short, before the watch retries automatically. May be null.
    /// </summary>
    public Action<Exception>? Interrupted { get; init; }
}
