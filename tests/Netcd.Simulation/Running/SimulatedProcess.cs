using System.Runtime.ExceptionServices;
using Netcd.Platform;
using Netcd.Server.Scheduling;
using Netcd.Simulation.Checks;

namespace Netcd.Simulation.Running;

/// <summary>
/// One member process, from start to exit. All its work runs sequentially on the simulation thread. The WAL's writes and syncs each
/// complete at a time of their own, and the driver goes on meanwhile.
/// </summary>
internal sealed class SimulatedProcess : SynchronizationContext, IMemberThreads
{
    private const int ConsecutiveIterationsMax = 10_000;

    /// <summary>The share of iterations that take time, so that input piles up.</summary>
    private const int SlowIterationsPercent = 10;

    private static readonly TimeSpan SlowIterationMax = TimeSpan.FromMilliseconds(2);

    private readonly Timeline _timeline;
    private readonly SimulationRandom _random;
    private readonly Queue<(SendOrPostCallback Callback, object? State)> _posted = new();
    private readonly SynchronizationContext _driverContext;
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private readonly Action _afterIteration;
    private readonly RunQueue _poolQueue;
    private readonly RunQueue _driverQueue;
    private IDriverLoop? _driver;
    private bool _isWriting;
    private bool _isSyncing;
    private TimeSpan _diskTime; // Of the job that runs now.
    private TimeSpan _busyUntil;
    private TimeSpan _frozenUntil;
    private bool _isWakeUpScheduled;
    private Exception? _failure;
    private bool _isIterating;
    private bool _hasOwnEvent;
    private ExceptionDispatchInfo? _nestedFailure;

    /// <param name="timeline">The simulation's timeline.</param>
    /// <param name="random">Draws the duration of background work.</param>
    /// <param name="afterIteration">Called after each driver iteration.</param>
    public SimulatedProcess(Timeline timeline, SimulationRandom random, Action afterIteration)
    {
        _timeline = timeline;
        _random = random;
        _afterIteration = afterIteration;
        _driverContext = new DeferringContext(this);
        var shared = new SharedRunQueue(round => Post(_ => round.Execute(), state: null), workersMax: 2);
        var clock = new ProcessorClock(timeline);
        (_poolQueue, _driverQueue) = (new RunQueue(clock, shared), new RunQueue(clock, shared));
    }

    /// <summary>Whether the process was killed, has exited or has lost power. None of its work runs after that.</summary>
    public bool IsDead { get; private set; }

    public bool IsFrozen => _timeline.Now < _frozenUntil;

    /// <summary>Draws how long the next write of the WAL takes to reach the file.</summary>
    public Func<TimeSpan> WriteTime { get; set; } = static () => TimeSpan.Zero;

    /// <summary>Takes the effects of the sync that the WAL's sync job begins now, to hold them until its end. Otherwise null.</summary>
    public List<Action>? DeferredSyncs { get; private set; }

    /// <summary>If set, iterations run as events of their own. No caller is then surprised by <see cref="KeepDriverBusy"/>.</summary>
    public Action? BeforeIteration { get; set; }

    public IDriverLoop? Driver => _driver;

    public TaskCreationOptions WaiterOptions => TaskCreationOptions.None;

    public WorkerPool[] Pools => field ??= LongWork.CreatePools(this, processors: 2);

    /// <summary>The peers run on this thread too.</summary>
    public bool MayWaitForPeer => false;

    public void Start(IDriverLoop driver) => _driver = driver;

    void IMemberThreads.Post(Action<object?> work, object? state)
    {
        if (Current == this || Current == _driverContext)
        {
            RunQueue.Post(RunIfAlive, state);
        }
        else
        {
            Post(RunIfAlive, state); // The test itself has called the member.
        }

        void RunIfAlive(object? argument)
        {
            if (!IsDead)
            {
                work(argument);
            }
        }
    }

    public Task Run(Action work)
    {
        var done = new TaskCompletionSource();
        _timeline.After(_random.Between(TimeSpan.Zero, TimeSpan.FromMilliseconds(200)), () => Execute(() =>
        {
            try
            {
                work();
            }
#pragma warning disable CA1031 // It goes to the task that waits for the work.
            catch (Exception failure)
#pragma warning restore CA1031
            {
                done.SetException(failure);
                return;
            }

            done.SetResult();
        }));
        return done.Task;
    }

    /// <summary>Adds to the duration of the disk job that runs now.</summary>
    public void WaitForDisk(TimeSpan time) => _diskTime += time;

    /// <summary>Within an iteration: lets time pass, in which everything runs but this driver.</summary>
    /// <exception cref="OperationCanceledException">The process has died meanwhile.</exception>
    public void KeepDriverBusy(TimeSpan time)
    {
        var isOver = false;
        After(TimeSpan.Zero, static () => { }); // Starts the jobs and continuations that the driver has made due.
        After(time, () => isOver = true);
        SetSynchronizationContext(null);
        RunQueue.Exchange(queue: null);
        try
        {
            while (!isOver && !IsDead)
            {
                _timeline.Step();
            }
        }
        catch (Exception failure)
        {
            _nestedFailure = ExceptionDispatchInfo.Capture(failure); // The driver would take it for its own.
            throw;
        }
        finally
        {
            SetSynchronizationContext(_driverContext);
            RunQueue.Exchange(_driverQueue);
        }

        if (IsDead)
        {
            throw new OperationCanceledException();
        }
    }

    /// <summary>Suspends the process until the given time (SIGSTOP).</summary>
    public void FreezeUntil(TimeSpan time) => _frozenUntil = time > _frozenUntil ? time : _frozenUntil;

    public void Kill() => IsDead = true;

    /// <summary>Runs an action in this process, then all work that it makes ready.</summary>
    public void Execute(Action action)
    {
        if (IsDead)
        {
            return;
        }

        if (_timeline.Now < _frozenUntil)
        {
            _timeline.At(_frozenUntil, () => Execute(action));
            return;
        }

        SetSynchronizationContext(this);
        var outer = RunQueue.Exchange(_poolQueue);
        try
        {
            action();
            Pump();
            if (_failure is SimulationFailedException found)
            {
                throw new SimulationFailedException(found.Rule, found.Message, found);
            }

            if (_failure is not null && !IsDead)
            {
                throw new SimulationFailedException(Rule.MembersRun, _failure.Message, _failure);
            }
        }
        finally
        {
            SetSynchronizationContext(null);
            RunQueue.Exchange(outer);
        }
    }

    /// <summary>Starts asynchronous work in this process. Any exception from it fails the simulation.</summary>
    public void Spawn(Func<Task> work) => Execute(() => work().ContinueWith(
        failed => _failure ??= failed.Exception!.InnerException, // A faulted task has an exception.
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default));

    /// <summary>Runs an action in this process after a delay, if the process is still alive.</summary>
    public void After(TimeSpan delay, Action action) => _timeline.After(delay, () => Execute(action));

    public override void Post(SendOrPostCallback d, object? state)
    {
        if (Environment.CurrentManagedThreadId != _thread)
        {
            Environment.FailFast( // Nothing else would stop the simulation, and the run would not be reproducible.
                $"Work of a member escaped to another thread, see docs/decisions on where a member runs: {Environment.StackTrace}");
        }

        _posted.Enqueue((d, state));
    }

    private void Pump()
    {
        var mayIterate = _hasOwnEvent;
        _hasOwnEvent = false;
        for (var iterations = 0; !IsDead;)
        {
            if (_posted.TryDequeue(out var next))
            {
                next.Callback(next.State);
            }
            else if (TryStartDiskJob())
            {
                continue;
            }
            else if (_isIterating || _driver is not { IsDue: true } driver)
            {
                return;
            }
            else if (_timeline.Now < _busyUntil || (BeforeIteration is not null && !mayIterate))
            {
                ScheduleWakeUp();
                return;
            }
            else if (++iterations > ConsecutiveIterationsMax)
            {
                throw new SimulationFailedException(Rule.MembersRun, "a driver takes turns without end and without time passing");
            }
            else
            {
                RunIteration(driver);
            }
        }
    }

    private void RunIteration(IDriverLoop driver)
    {
        BeforeIteration?.Invoke();
        _isIterating = true;
        RunQueue.Exchange(_driverQueue);
        RunDeferring(() =>
        {
            using var scope = RunQueue.Enter();

            // As a socket thread does. If it applied, that thread could block.
            var applied = driver.Node.AppliedIndex;
            driver.RunIfShort();
            if (driver.Node.AppliedIndex != applied)
            {
                throw new SimulationFailedException(Rule.MembersRun, "a short iteration has applied entries");
            }

            if (driver.IsDue)
            {
                driver.Run();
            }
        });
        RunQueue.Exchange(_poolQueue);
        _isIterating = false;
        _nestedFailure?.Throw();
        if (_random.Percent(SlowIterationsPercent))
        {
            _busyUntil = _timeline.Now + _random.Between(TimeSpan.Zero, SlowIterationMax);
        }

        if (!IsDead)
        {
            _afterIteration();
        }
    }

    private bool TryStartDiskJob()
    {
        if (!_isSyncing && _driver is { WalSync: { IsDue: true } sync })
        {
            _isSyncing = true;
            RunDiskJob(sync, deferredSyncs: [], () => _isSyncing = false);
            return true;
        }

        if (!_isWriting && _driver is { WalWrite: { IsDue: true } write })
        {
            _isWriting = true;
            After(WriteTime(), () =>
            {
                _isWriting = write.IsDue;
                if (_isWriting)
                {
                    RunDiskJob(write, deferredSyncs: null, () => _isWriting = false);
                }
            });
            return true;
        }

        return false;
    }

    private void RunDiskJob(IJob job, List<Action>? deferredSyncs, Action onCompleted)
    {
        _diskTime = TimeSpan.Zero;
        DeferredSyncs = deferredSyncs;
        RunDeferring(job.Run);
        DeferredSyncs = null;
        if (_diskTime == TimeSpan.Zero)
        {
            Complete();
        }
        else
        {
            After(_diskTime, Complete);
        }

        void Complete()
        {
            deferredSyncs?.ForEach(static sync => sync());
            RunDeferring(job.Complete);
            onCompleted();
        }
    }

    private void RunDeferring(Action work)
    {
        SetSynchronizationContext(_driverContext);
        work();
        SetSynchronizationContext(this);
    }

    private void ScheduleWakeUp()
    {
        if (!_isWakeUpScheduled)
        {
            _isWakeUpScheduled = true;
            _timeline.At(_busyUntil, () => Execute(() =>
            {
                _isWakeUpScheduled = false;
                _hasOwnEvent = true;
            }));
        }
    }

    /// <summary>Code takes no simulated time, so each reading counts as some work. Busy members then run out of their slices.</summary>
    private sealed class ProcessorClock(Timeline timeline) : TimeProvider
    {
        private long _readings;

        public override long GetTimestamp() => (++_readings + ((long)timeline.Now.TotalMicroseconds / 250)) * (RunQueue.SliceTicks / 8);
    }

    /// <summary>
    /// Keeps continuations woken by the driver from running inline. They run after its iteration.
    /// </summary>
    private sealed class DeferringContext(SimulatedProcess process) : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) => process.Post(d, state);
    }
}
