using Netcd.Disk.Repair;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Repair;

/// <summary>How far a member is with repairing itself. The driver writes it, and any thread may read it.</summary>
public sealed class RepairStatus
{
    private readonly TaskCompletionSource _started;
    private readonly TimeProvider _time;
    private volatile IReadOnlyList<long> _attempts;
    private volatile bool _isRepairing;
    private volatile bool _isPaused;
    private int _count;

    internal RepairStatus(bool startsDamaged, IReadOnlyList<long> attempts, TimeProvider time, IMemberThreads threads)
    {
        _attempts = attempts;
        _time = time;
        _started = threads.CreateWaiter();
        _isRepairing = startsDamaged;
        if (!startsDamaged)
        {
            _started.SetResult();
        }
    }

    public bool IsRepairing { get => _isRepairing; internal set => _isRepairing = value; }

    /// <summary>Whether the member applies nothing, because it waits for a snapshot.</summary>
    public bool IsPaused { get => _isPaused; internal set => _isPaused = value; }

    /// <summary>The repairs that this process has finished.</summary>
    public int Count => Volatile.Read(ref _count);

    /// <summary>The repairs that have begun within the last day, also before a restart.</summary>
    public int RecentCount => _attempts.Count(then => RepairFiles.IsRecent(then, _time.GetUtcNow()));

    /// <summary>Completes once the member has a state that it may serve.</summary>
    internal Task Started => _started.Task;

    internal void SetAttempts(IReadOnlyList<long> attempts) => _attempts = attempts;

    internal void Finish()
    {
        IsRepairing = false;
        Interlocked.Increment(ref _count);
        _started.TrySetResult();
    }
}
