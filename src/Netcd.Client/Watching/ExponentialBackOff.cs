namespace Netcd.Client.Watching;

/// <summary>Exponential backoff: each delay is about twice as long as the previous one.</summary>
/// <remarks>
/// Jitter shortens a delay by up to 50%, so that the clients of a failed member do not all retry at once. The jitter is derived from
/// the clock's timestamp, so a test with a fake clock is reproducible.
/// </remarks>
internal sealed class ExponentialBackOff(TimeProvider time, TimeSpan maxDelay)
{
    private static readonly TimeSpan InitialDelay = TimeSpan.FromMilliseconds(50);

    private TimeSpan _next = InitialDelay;

    public void Reset() => _next = InitialDelay;

    public Task WaitAsync(CancellationToken cancellationToken)
    {
        var jitter = (uint)((ulong)time.GetTimestamp() * 0x9E3779B97F4A7C15 >> 32) / (double)uint.MaxValue;
        var delay = _next * (0.5 + (jitter / 2));
        _next = _next * 2 < maxDelay ? _next * 2 : maxDelay;
        return ClockDelay.WaitAsync(delay, time, cancellationToken);
    }
}
