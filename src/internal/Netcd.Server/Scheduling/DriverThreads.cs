using Netcd.Platform;

namespace Netcd.Server.Scheduling;

/// <summary>Runs the driver, the WAL's write and its sync on three threads, so that none of the jobs waits for another.</summary>
/// <remarks>
/// No job has a thread of its own. A thread that finishes one takes the next that is due, and wakes another thread only if it is about to
/// block while more is due. So a lone request goes from the driver to the disk and back without a context switch (decision 1).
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
    private ThreadSignal? _waking;

    private DriverThreads(IDriverLoop driver)
    {
        _driver = driver;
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
            else
            {
                _jobs[job].Run();
                _jobs[job].Complete();
            }
        }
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
