namespace Netcd.Console.History;

/// <summary>Which v3 revision a member had at each whole second. The store keeps no times. Thread-safe.</summary>
/// <remarks>It knows nothing of the time before its start, or while the member was cut off or paused, and then does not guess.</remarks>
public sealed class RevisionTimes : IDisposable
{
    /// <summary>A day, if every second has a write. Beyond it, the oldest are dropped.</summary>
    private const int ChangesMax = 86_400;

    private readonly Lock _gate = new();
    private readonly Queue<(long Second, long? Revision)> _changes = new();
    private readonly TimeProvider _time;
    private readonly Func<long?> _readRevision;
    private readonly ITimer _timer;
    private (long Second, long? Revision) _last;

    /// <param name="time">The clock.</param>
    /// <param name="readRevision">Returns the current revision; null while the member may be behind.</param>
    public RevisionTimes(TimeProvider time, Func<long?> readRevision)
    {
        ArgumentNullException.ThrowIfNull(time);
        _time = time;
        _readRevision = readRevision;
        _timer = time.CreateTimer(
            static times => ((RevisionTimes)times!).TakeSample(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        AwaitNextSecond();
    }

    public void Dispose() => _timer.Dispose();

    /// <summary>Returns the revision at a second in Unix time; null if it is not known.</summary>
    internal long? Find(long second)
    {
        using var scope = _gate.EnterScope();
        return second > _last.Second ? null : _changes.LastOrDefault(change => change.Second <= second).Revision;
    }

    private void TakeSample()
    {
        var second = _time.GetUtcNow().ToUnixTimeSeconds();
        var revision = _readRevision();
        lock (_gate)
        {
            if (second < _last.Second)
            {
                _changes.Clear(); // The clock was set back, so a time would have two meanings.
                _last = default;
            }

            if (second > _last.Second)
            {
                Record(second, revision);
            }
        }

        AwaitNextSecond();
    }

    private void Record(long second, long? revision)
    {
        if (revision != _last.Revision)
        {
            if (second > _last.Second + 1)
            {
                _changes.Enqueue((_last.Second + 1, Revision: null));
            }

            _changes.Enqueue((second, revision));
        }

        _last = (second, revision);
        while (_changes.Count > ChangesMax)
        {
            _changes.Dequeue();
        }
    }

    private void AwaitNextSecond() =>
        _timer.Change(TimeSpan.FromMilliseconds(1000 - _time.GetUtcNow().Millisecond), Timeout.InfiniteTimeSpan);
}
