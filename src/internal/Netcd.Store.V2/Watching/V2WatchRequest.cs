namespace Netcd.Store.V2.Watching;

/// <summary>The parameters of a v2 watch.</summary>
/// <param name="Path">The key to watch, which need not exist.</param>
/// <param name="Recursive">Whether to watch its descendants too.</param>
/// <param name="Stream">Whether to continue after the first event.</param>
/// <param name="SinceIndex">Earlier events are skipped.</param>
internal sealed record V2WatchRequest(KeyPath Path, bool Recursive, bool Stream, ulong SinceIndex);
