namespace Netcd.Hosting;

/// <summary>A priority queue of timers by due time. It has no clock: the caller passes the time. Not thread-safe.</summary>
/// <remarks>
/// Most timers are postponed repeatedly before they fire, so postponing is lazy: the timer keeps its queue position and is requeued
/// when it reaches the front. A timer that is moved earlier gets a second, earlier queue item.
/// </remarks>
internal sealed class TimerQueue
{
    public const long Never = long.MaxValue;

    private readonly PriorityQueue<Entry, long> _heap = new();

    /// <summary>The latest time at which to call <see cref="Fire"/> next; <see cref="Never"/> if the queue is empty.</summary>
    public long NextMs => _heap.TryPeek(out _, out var queuedMs) ? queuedMs : Never;

    /// <summary>Schedules a timer, replacing its previous schedule.</summary>
    /// <param name="entry">The timer.</param>
    /// <param name="dueMs">The due time, or <see cref="Never"/>.</param>
    /// <param name="periodMs">The period; <see cref="Never"/> to fire once.</param>
    public void Set(Entry entry, long dueMs, long periodMs)
    {
        (entry.DueMs, entry.PeriodMs) = (dueMs, periodMs);
        Enqueue(entry);
    }

    /// <summary>Fires all due timers.</summary>
    public void Fire(long nowMs)
    {
        while (_heap.TryPeek(out var entry, out var queuedMs) && queuedMs <= nowMs)
        {
            _heap.Dequeue();
            if (queuedMs != entry.QueuedMs)
            {
                continue; // Stale item: the timer was moved earlier and has been handled.
            }

            entry.QueuedMs = Never;
            if (entry.DueMs <= nowMs)
            {
                // Missed periods are coalesced into one.
                entry.DueMs = entry.PeriodMs == Never ? Never : Math.Max(entry.DueMs + entry.PeriodMs, nowMs + 1);
                entry.Callback();
            }

            Enqueue(entry);
        }
    }

    private void Enqueue(Entry entry)
    {
        if (entry.DueMs < entry.QueuedMs)
        {
            entry.QueuedMs = entry.DueMs;
            _heap.Enqueue(entry, entry.QueuedMs);
        }
    }

    /// <param name="callback">Called when the timer is due. Must not modify the queue.</param>
    public sealed class Entry(Action callback)
    {
        public Action Callback { get; } = callback;

        public long DueMs { get; set; } = Never;

        public long PeriodMs { get; set; } = Never;

        /// <summary>The time of the timer's valid queue item. Items with another time are stale.</summary>
        public long QueuedMs { get; set; } = Never;
    }
}
