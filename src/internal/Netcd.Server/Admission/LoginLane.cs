using Netcd.Server.Scheduling;

namespace Netcd.Server.Admission;

/// <summary>A bounded queue of attempts: round-robin across origins, and FIFO within each. Not thread-safe.</summary>
internal sealed class LoginLane
{
    private const int WaitingMax = 1024;

    /// <summary>
    /// An origin may queue up to three times the number of free slots. One origin alone can fill 768, and it takes about 340 origins to
    /// leave no slot for the next.
    /// </summary>
    private const int ShareOfFree = 3;

    private readonly FairQueue<ClientKey, LoginAttempt> _waiting = new();

    public bool IsEmpty => _waiting.Count == 0;

    /// <summary>Returns false if this origin's share is full.</summary>
    public bool TryAdd(ClientKey origin, LoginAttempt attempt)
    {
        if (_waiting.CountOf(origin) >= ShareOfFree * (WaitingMax - _waiting.Count))
        {
            return false;
        }

        _waiting.Enqueue(origin, attempt, cost: 1);
        return true;
    }

    /// <summary>Dequeues the next attempt, even if it has no waiters left.</summary>
    public LoginAttempt? Take() => _waiting.TryDequeue(out var attempt) ? attempt : null;
}
