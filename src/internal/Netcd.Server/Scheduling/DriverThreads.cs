using Netcd.Platform;

namespace Netcd.Server.Scheduling;

/// <summary>Runs the driver, the WAL's write and its sync on three threads, so that none of the jobs waits for another.</summary>
/// <remarks>
/// <para>
/// A write passes all three jobs. With a thread for each job, a lone write would wake a sleeping thread at each step. With one thread for
/// all, heartbeats would wait for the disk. So no job has a thread of its own (decision 1): a thread that finishes one job takes the next
/// that is due, and wakes another thread only if it is about to block while more is due.
/// </para>
/// <para>
/// The invariant: a job runs on one thread at a time. While a job is due and does not run, some thread is about to look for it: the one
/// that runs the driver, or the one in <c>_waking</c>. The search goes in a circle, so a job waits for at most one run of each other job.
/// </para>
/// <para>
/// For example, a put arrives while all three threads sleep. The socket thread proposes it in a short iteration of its own (decision 83),
/// and wakes thread A. A writes the WAL, and then syncs it. A tick falls into that sync, so thread B runs the driver and sleeps again.
/// After the sync, A runs the driver, which applies the put. A then gives up the driver, and sends the response from its
/// <see cref="RunQueue"/>.
/// </para>
/// </remarks>
internal sealed class DriverThreads
{
    private const int DriverJob = 0;
    private const int NoJob = -1;

    private readonly Lock _gate = new();
    private readonly IDriverLoop _driver;
    private readonly IJob[] _jobs; // In the order in which a write passes them.
    private readonly bool[] _isRunning;
    private readonly List<ThreadSignal> _idle = []; // The thread that ran last is woken first: its caches are warm.
    private readonly Action _runIfShort;
    private ThreadSignal? _waking;

    private DriverThreads(IDriverLoop driver)
    {
        _driver = driver;
        _runIfShort = RunIfShort;
        _jobs = [driver, driver.WalWrite, driver.WalSync];
        _isRunning = new bool[_jobs.Length];
    }

    public static void Start(IDriverLoop driver)
    {
        var threads = new DriverThreads(driver);
        driver.OnWork(threads.OnWork);
        foreach (var _ in threads._jobs)
        {
            new Thread(threads.Work) { Name = "netcd driver", IsBackground = true }.Start();
        }
    }

    private void OnWork()
    {
        if (!RunQueue.TryPostLast(_runIfShort))
        {
            Wake();
        }
    }

    private void RunIfShort()
    {
        lock (_gate)
        {
            if (_isRunning[DriverJob] || _waking is not null)
            {
                return; // That thread looks for work afterwards.
            }

            _isRunning[DriverJob] = true;
        }

        if (!RunQueue.IsSliceOver)
        {
            _driver.RunIfShort();
        }

        LeaveDriver();
    }

    /// <summary>Leaves what is due to another thread. Returns false if none is idle.</summary>
    private bool LeaveDriver()
    {
        ThreadSignal? woken;
        bool isOneIdle;
        lock (_gate)
        {
            _isRunning[DriverJob] = false;
            woken = FindDue(DriverJob) != NoJob ? ChooseToWake() : null;
            isOneIdle = _idle.Count > 0;
        }

        woken?.Wake();
        return isOneIdle;
    }

    private void Wake()
    {
        ThreadSignal? woken;
        lock (_gate)
        {
            woken = _isRunning[DriverJob] ? null : ChooseToWake(); // The driver's thread looks for work afterwards.
        }

        woken?.Wake();
    }

    private void Work()
    {
        var signal = ThreadSignal.Create();
        var job = NoJob;
        while (TryTakeNext(ref job, signal, out var timeoutMs))
        {
            if (job == NoJob)
            {
                signal.Wait(timeoutMs);
            }
            else if (job == DriverJob)
            {
                job = RunDriver();
            }
            else
            {
                _jobs[job].Run();
                _jobs[job].Complete();
            }
        }
    }

    /// <summary>Runs an iteration, and then sends its responses and events. Returns the job that this thread still has.</summary>
    private int RunDriver()
    {
        using var scope = RunQueue.Enter();
        _driver.Run();
        _driver.Complete();
        if (!RunQueue.HasWork || RunQueue.IsSliceOver)
        {
            return DriverJob;
        }

        if (!LeaveDriver())
        {
            RunQueue.Spill();
        }

        return NoJob;
    }

    /// <summary>Marks a job that is due as running, or else this thread as idle. Returns false once the member has stopped.</summary>
    /// <param name="job">The job that this thread has finished, and then the one that it takes.</param>
    /// <param name="signal">Wakes this thread.</param>
    /// <param name="timeoutMs">How long an idle thread may sleep.</param>
    private bool TryTakeNext(ref int job, ThreadSignal signal, out int timeoutMs)
    {
        ThreadSignal? woken = null;
        lock (_gate)
        {
            if (job == NoJob)
            {
                _idle.Remove(signal);
                _waking = _waking == signal ? null : _waking;
            }
            else
            {
                _isRunning[job] = false;
            }

            timeoutMs = _driver.PollTick();
            if (_driver.IsFinished)
            {
                _idle.ForEach(static idle => idle.Wake());
                return false;
            }

            job = FindDue(job + 1);
            if (job == NoJob)
            {
                _idle.Add(signal);
            }
            else
            {
                _isRunning[job] = true;
                woken = job != DriverJob && FindDue(DriverJob) != NoJob ? ChooseToWake() : null;
            }
        }

        woken?.Wake();
        return true;
    }

    /// <summary>Searches in a circle, so that no job starves another.</summary>
    private int FindDue(int first)
    {
        for (var i = first; i < first + _jobs.Length; i++)
        {
            var job = i % _jobs.Length;
            if (!_isRunning[job] && _jobs[job].IsDue)
            {
                return job;
            }
        }

        return NoJob;
    }

    /// <summary>Returns null if a thread is already waking up, or none is idle.</summary>
    private ThreadSignal? ChooseToWake() => _waking is null && _idle is [.., var last] ? _waking = last : null;
}
