using Netcd.Server.Memory;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Admission;

/// <summary>Admits a large request body when there is memory for it and its copies, and queues the others. Thread-safe.</summary>
/// <param name="heap">Measures the free heap.</param>
/// <param name="time">The clock for the wait.</param>
public sealed class BodyMemoryLimiter(HeapMonitor heap, TimeProvider time)
{
    /// <summary>How many copies of a value may exist until the response is sent: the body, the command, the log and so on.</summary>
    private const int Copies = 12;

    private static readonly TimeSpan StallTimeMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WaitTimeMax = TimeSpan.FromMinutes(1);

    private readonly Budget _budget = new(time, DedicatedThreads.Instance);
    private long _admittedAt = long.MinValue; // Only the first waiter uses it.

    /// <summary>Waits for memory as long as the queue advances. Returns null if it has not for some seconds.</summary>
    public async ValueTask<IDisposable?> ReserveAsync(long bodyBytes)
    {
        var room = new Reservation();
        var startedAt = time.GetTimestamp();
        var isReserved = false;
        var hasCollected = false;
        await _budget.WaitAsync(TryDecide, WaitTimeMax, CancellationToken.None);
        return isReserved ? room : null;

        bool TryDecide()
        {
            var total = room.Hold(_budget, bodyBytes * Copies);
            isReserved = room.KeepIf(_budget, total <= heap.MeasureFreeForRequests());

            // A body that does not fit alone gets no more time, or each of its kind would block the queue anew.
            var stalledSince = total == bodyBytes * Copies ? startedAt : Math.Max(startedAt, _admittedAt);
            if (isReserved)
            {
                _admittedAt = time.GetTimestamp();
            }
            else if (time.GetElapsedTime(stalledSince) >= StallTimeMax)
            {
                return true;
            }
            else if (!hasCollected)
            {
                hasCollected = true;
                heap.OnRequestDoesNotFit();
            }

            return isReserved;
        }
    }
}
