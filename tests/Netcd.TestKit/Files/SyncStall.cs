namespace Netcd.TestKit.Files;

/// <summary>Blocks every file sync of a disk until it is disposed of.</summary>
public sealed class SyncStall : IDisposable
{
    private readonly TaskCompletionSource _begun = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _ended = new();

    public SyncStall(MemoryFileSystem disk) => disk.Syncing = () =>
    {
        _begun.TrySetResult();
        _ended.Task.Wait();
    };

    /// <summary>Completes when a thread is blocked.</summary>
    public Task Begun => _begun.Task;

    public void Dispose() => _ended.TrySetResult();
}
