using System.IO.Pipelines;
using Netcd.Platform;

namespace Netcd.Http.Http2;

/// <summary>Resumes Kestrel's write loop from the <see cref="RunQueue"/>.</summary>
/// <remarks>
/// Inline, the loop would run within the lock of whoever wakes it. It deadlocks there, or spins for ever, once responses wait for the
/// connection's window. But its awaits capture a context, and it calls our flush.
/// </remarks>
internal sealed class WriteLoopContext : SynchronizationContext
{
    private SendOrPostCallback? _callback;
    private object? _state;

    /// <summary>Gives the calling loop this context, and makes it leave the locks that it may be in.</summary>
    public static ValueTask<FlushResult> Capture(ValueTask<FlushResult> flush)
    {
        if (Current is WriteLoopContext)
        {
            return flush;
        }

        SetSynchronizationContext(new WriteLoopContext());
        return YieldAsync(flush);

        static async ValueTask<FlushResult> YieldAsync(ValueTask<FlushResult> flush)
        {
            await RunQueue.YieldAsync();
            return await flush;
        }
    }

    /// <summary>Each turn has an instance of its own, since a channel runs its reader inline where that reader's is current.</summary>
    public override void Post(SendOrPostCallback d, object? state) =>
        RunQueue.PostPinned(static turn => ((WriteLoopContext)turn!).Run(), new WriteLoopContext { _callback = d, _state = state });

    private void Run()
    {
        var outer = Current;
        SetSynchronizationContext(this);
        _callback?.Invoke(_state);
        SetSynchronizationContext(outer);
    }
}
