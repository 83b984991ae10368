using Netcd.Platform;

namespace Netcd.Server.Scheduling;

/// <summary>A task whose short continuation runs from the <see cref="RunQueue"/> of the thread that completes it.</summary>
/// <param name="threads">The member's scheduler.</param>
/// <param name="isShort">False leaves the continuation to the thread pool.</param>
/// <param name="state">The task's state.</param>
internal class InlineCompletion<T>(IMemberThreads threads, bool isShort = true, object? state = null)
    : TaskCompletionSource<T>(state, isShort ? TaskCreationOptions.None : threads.WaiterOptions)
{
    private readonly IMemberThreads? _postsTo = isShort ? threads : null;
    private T? _result;

    /// <summary>Sets the result, and runs no continuation within this call. Call it once.</summary>
    public void Complete(T result)
    {
        _result = result;
        if (_postsTo is not null)
        {
            _postsTo.Post(static source => ((InlineCompletion<T>)source!).Publish(), this);
        }
        else
        {
            Publish();
        }
    }

    private void Publish() => TrySetResult(_result!);
}
