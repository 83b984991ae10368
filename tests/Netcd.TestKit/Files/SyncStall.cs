using Netcd.TestKit.Time;

namespace Netcd.TestKit.Files;

/// <summary>Blocks the syncs of a disk, or of the files whose path ends with a suffix, until it is disposed of.</summary>
public sealed class SyncStall : IDisposable
{
    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new();

    public SyncStall(MemoryFileSystem disk, string suffix = "") => disk.Syncing = path =>
    {
        if (path.EndsWith(suffix, StringComparison.Ordinal))
        {
            _begun.TrySetResult();
            TestLoop.Block(_ended.Task);
        }
    };

    /// <summary>Completes when a thread is blocked.</summary>
    public Task Begun => _begun.Task;

    public void Dispose() => _ended.TrySetResult();
}
