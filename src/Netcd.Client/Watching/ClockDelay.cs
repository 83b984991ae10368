namespace Netcd.Client.Watching;

/// <summary>A delay that is deterministic with a fake clock.</summary>
internal static class ClockDelay
{
    /// <remarks>
    /// When <see cref="Task.Delay(TimeSpan, TimeProvider, CancellationToken)"/> is canceled, its caller resumes on another thread. A
    /// test with a fake clock runs everything on one thread, so there the caller resumes inline.
    /// </remarks>
    /// <exception cref="OperationCanceledException">The delay was canceled.</exception>
    public static Task WaitAsync(TimeSpan time, TimeProvider clock, CancellationToken cancellationToken) => clock == TimeProvider.System
        ? Task.Delay(time, clock, cancellationToken)
        : WaitInlineAsync(time, clock, cancellationToken);

    private static async Task WaitInlineAsync(TimeSpan time, TimeProvider clock, CancellationToken cancellationToken)
    {
        var elapsed = new TaskCompletionSource();
        using var timer = clock.CreateTimer(
            static state => ((TaskCompletionSource)state!).TrySetResult(), elapsed, time, Timeout.InfiniteTimeSpan);
        using var registration = cancellationToken.UnsafeRegister(
            static (state, cancelled) => ((TaskCompletionSource)state!).TrySetCanceled(cancelled), elapsed);
        await elapsed.Task.ConfigureAwait(false);
    }
}
