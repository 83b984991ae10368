using Netcd.Server.Scheduling;
using Netcd.Simulation.Checks;

namespace Netcd.Simulation.Running;

/// <summary>
/// One member process, from start to exit. All its work runs sequentially on the simulation thread, and only disk operations take time.
/// While the driver waits for the disk, the tasks that it has woken may run, as they would if the driver had its own thread.
/// </summary>
internal sealed class SimulatedProcess : SynchronizationContext, IMemberThreads
{
    private const int ConsecutiveIterationsMax = 10_000;

    private readonly Timeline _timeline;
    private readonly SimulationRandom _random;
    private readonly Queue<(SendOrPostCallback Callback, object? State)> _posted = new();
    private readonly SynchronizationContext _driverContext;
    private readonly int _thread = Environment.CurrentManagedThreadId;
    private readonly Action _afterIteration;
    private readonly Action _midIteration;
    private IDriverLoop? _driver;
    private bool _isInIteration;
    private TimeSpan _busyUntil;
    private TimeSpan _frozenUntil;
    private bool _isWakeUpScheduled;
    private Exception? _failure;

    /// <param name="timeline">The simulation's timeline.</param>
    /// <param name="random">Draws the duration of background work.</param>
    /// <param name="afterIteration">Called after each driver iteration.</param>
    /// <param name="midIteration">Called before other tasks run while the driver waits for the disk.</param>
    public SimulatedProcess(Timeline timeline, SimulationRandom random, Action afterIteration, Action midIteration)
    {
        _midIteration = midIteration;
        _timeline = timeline;
        _random = random;
        _afterIteration = afterIteration;
        _driverContext = new DeferringContext(this);
    }

    /// <summary>Whether the process was killed, has exited or has lost power. None of its work runs after that.</summary>
    public bool IsDead { get; private set; }

    /// <summary>The disk time spent so far in the current iteration. A message sent now is delayed by this much.</summary>
    public TimeSpan DiskTime { get; private set; }

    public IDriverLoop? Driver => _driver;

    public TaskCreationOptions CompletionOptions => TaskCreationOptions.None;

    public void Start(IDriverLoop driver) => _driver = driver;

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
            finally
            {
                DiskTime = TimeSpan.Zero; // It is another thread's wait, so it delays no message of a timer.
            }

            done.SetResult();
        }));
        return done.Task;
    }

    /// <summary>Simulates waiting for the disk.</summary>
    public void WaitForDisk(TimeSpan time)
    {
        DiskTime += time;
        BeforeSync?.Invoke();
        if (_isInIteration && _posted.Count > 0 && _random.Percent(50))
        {
            RunPostedCallbacks();
        }
    }

    /// <summary>Called whenever the process waits for the disk.</summary>
    public Action? BeforeSync { get; set; }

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
        for (var iterations = 0; !IsDead;)
        {
            if (_posted.TryDequeue(out var next))
            {
                next.Callback(next.State);
            }
            else if (_driver is not { HasWork: true } driver)
            {
                return;
            }
            else if (_timeline.Now < _busyUntil)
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
        DiskTime = TimeSpan.Zero;
        _isInIteration = true;
        SetSynchronizationContext(_driverContext);
        driver.RunIteration();
        SetSynchronizationContext(this);
        _isInIteration = false;
        _busyUntil = _timeline.Now + DiskTime;
        DiskTime = TimeSpan.Zero;
        if (!IsDead)
        {
            _afterIteration();
        }
    }

    private void RunPostedCallbacks()
    {
        _isInIteration = false;
        SetSynchronizationContext(this);
        _midIteration();
        while (!IsDead && _posted.TryDequeue(out var next))
        {
            next.Callback(next.State);
        }

        SetSynchronizationContext(_driverContext);
        _isInIteration = true;
    }

    private void ScheduleWakeUp()
    {
        if (!_isWakeUpScheduled)
        {
            _isWakeUpScheduled = true;
            _timeline.At(_busyUntil, () => Execute(() => _isWakeUpScheduled = false));
        }
    }

    /// <summary>
    /// Keeps continuations woken by the driver from running inline. They run while it waits for the disk or after its iteration.
    /// </summary>
    private sealed class DeferringContext(SimulatedProcess process) : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) => process.Post(d, state);
    }
}
