namespace Netcd.Server.Admission;

/// <summary>A fair queue of attempts: round-robin across origins, and FIFO within each. Not thread-safe.</summary>
internal sealed class LoginLane
{
    private const int WaitingMax = 1024;

    /// <summary>
    /// An origin may queue up to three times the number of free slots. One origin alone can fill 768, and it takes about 340 origins to
    /// leave no slot for the next.
    /// </summary>
    private const int ShareOfFree = 3;

    private readonly Dictionary<LoginOrigin, Queue<LoginAttempt>> _waitingByOrigin = [];
    private readonly Queue<LoginOrigin> _roundRobin = new(); // The origins that have queued attempts.
    private int _waiting;

    public bool IsEmpty => _waiting == 0;

    /// <summary>Returns false if this origin's share is full.</summary>
    public bool TryAdd(LoginOrigin origin, LoginAttempt attempt)
    {
        _waitingByOrigin.TryGetValue(origin, out var waiting);
        if ((waiting?.Count ?? 0) >= ShareOfFree * (WaitingMax - _waiting))
        {
            return false;
        }

        if (waiting is null)
        {
            _waitingByOrigin.Add(origin, waiting = new Queue<LoginAttempt>());
            _roundRobin.Enqueue(origin);
        }

        waiting.Enqueue(attempt);
        _waiting++;
        return true;
    }

    /// <summary>Dequeues the next attempt, even if it has no waiters left.</summary>
    public LoginAttempt? Take()
    {
        if (!_roundRobin.TryDequeue(out var origin))
        {
            return null;
        }

        var waiting = _waitingByOrigin[origin];
        var attempt = waiting.Dequeue();
        _waiting--;
        if (waiting.Count > 0)
        {
            _roundRobin.Enqueue(origin);
        }
        else
        {
            _waitingByOrigin.Remove(origin);
        }

        return attempt;
    }
}
