namespace Netcd.Hosting;

/// <summary>A priority queue of timers by due time. It has no clock: the caller passes the time. Not thread-safe.</summary>
/// <remarks>
/// Most timers are postponed repeatedly before they fire, so postponing is lazy: the timer keeps its queue position and is requeued
/// when it reaches the front. A timer that has ended must be removed, or it keeps its callback alive until then.
/// </remarks>
internal sealed class TimerQueue
{
    public const long Never = long.MaxValue;

    private readonly SortedSet<Entry> _queued = new(Comparer<Entry>.Create(static (one, other) => one.Position.CompareTo(other.Position)));
    private long _sequence;

    /// <summary>The latest time at which to call <see cref="Fire"/> next; <see cref="Never"/> if the queue is empty.</summary>
    public long NextMs => _queued.Min?.Position.Ms ?? Never;

    public int Count => _queued.Count;

    /// <summary>Schedules a timer, replacing its previous schedule.</summary>
    /// <param name="entry">The timer.</param>
    /// <param name="dueMs">The due time, or <see cref="Never"/>.</param>
    /// <param name="periodMs">The period; <see cref="Never"/> to fire once.</param>
    public void Set(Entry entry, long dueMs, long periodMs)
    {
        (entry.DueMs, entry.PeriodMs) = (dueMs, periodMs);
        Enqueue(entry);
    }

    /// <summary>Takes a timer out of the queue, if it is there.</summary>
    public void Remove(Entry entry)
    {
        if (entry.Position.Ms != Never)
        {
            _queued.Remove(entry);
            entry.Position = (Never, Sequence: 0);
        }
    }

    /// <summary>Fires all due timers.</summary>
    public void Fire(long nowMs)
    {
        while (_queued.Min is { } entry && entry.Position.Ms <= nowMs)
        {
            Remove(entry);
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
        if (entry.DueMs < entry.Position.Ms)
        {
            Remove(entry);
            entry.Position = (entry.DueMs, _sequence++);
            _queued.Add(entry);
        }
    }

    /// <param name="callback">Called when the timer is due. Must not modify the queue.</param>
    public sealed class Entry(Action callback)
    {
        public Action Callback { get; } = callback;

        public long DueMs { get; set; } = Never;

        public long PeriodMs { get; set; } = Never;

        /// <summary>The timer's place in the queue, never after its due time. At <see cref="Never"/> while it is not queued.</summary>
        public (long Ms, long Sequence) Position { get; set; } = (Never, 0);
    }
}
