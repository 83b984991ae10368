namespace Netcd.TestKit;

/// <summary>Runs an action when it is disposed.</summary>
public sealed class AsyncCleanup(Action action) : IAsyncDisposable
{
    public ValueTask DisposeAsync()
    {
        action();
        return ValueTask.CompletedTask;
    }
}
