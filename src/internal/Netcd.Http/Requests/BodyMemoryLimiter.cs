namespace Netcd.Http.Requests;

/// <summary>
/// Admission control for large request bodies. Admits a body when there is memory for it and its copies, and queues the others.
/// Thread-safe.
/// </summary>
/// <param name="freeBytes">Returns the memory currently available.</param>
/// <param name="time">The clock for the wait.</param>
#pragma warning disable CA1001 // The semaphore needs no disposal unless its wait handle is used.
public sealed class BodyMemoryLimiter(Func<long> freeBytes, TimeProvider time)
#pragma warning restore CA1001
{
    /// <summary>Smaller bodies are always admitted.</summary>
    public const int SmallBytesMax = 256 << 10;

    /// <summary>
    /// How many copies of a value may exist until the response is sent: in the body, the command, the log, the response and so on.
    /// </summary>
    private const int Copies = 12;

    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(50);

    private readonly SemaphoreSlim _queue = new(initialCount: 1);
    private readonly Lock _lock = new();
    private long _reservedBytes;

    /// <summary>Returns a limiter that lets bodies fill the heap of this process up to a size.</summary>
    public static BodyMemoryLimiter ForHeap(long bytesMax) =>
        new(() => bytesMax - GC.GetTotalMemory(forceFullCollection: false), TimeProvider.System);

    /// <summary>Waits until memory can be reserved for a body. Returns false on timeout.</summary>
    public ValueTask<bool> TryReserveAsync(long bodyBytes) =>
        _queue.CurrentCount > 0 && TryReserve(bodyBytes) ? ValueTask.FromResult(result: true) : WaitAsync(bodyBytes);

    /// <summary>Releases a body's reservation after its response is sent.</summary>
    public void Release(long bodyBytes)
    {
        lock (_lock)
        {
            _reservedBytes -= bodyBytes * Copies;
        }
    }

    private async ValueTask<bool> WaitAsync(long bodyBytes)
    {
        using var deadline = new CancellationTokenSource(WaitMax, time);
        try
        {
            await _queue.WaitAsync(deadline.Token);
        }
        catch (OperationCanceledException)
        {
            return false;
        }

        try
        {
            if (TryReserve(bodyBytes))
            {
                return true;
            }

            GC.Collect(GC.MaxGeneration, GCCollectionMode.Forced, blocking: false); // Memory that looks used may be garbage.
            while (!TryReserve(bodyBytes))
            {
                await Task.Delay(RetryInterval, time, deadline.Token);
            }

            return true;
        }
        catch (OperationCanceledException)
        {
            return false;
        }
        finally
        {
            _queue.Release();
        }
    }

    private bool TryReserve(long bodyBytes)
    {
        lock (_lock)
        {
            if (freeBytes() - _reservedBytes < bodyBytes * Copies)
            {
                return false;
            }

            _reservedBytes += bodyBytes * Copies;
            return true;
        }
    }
}
