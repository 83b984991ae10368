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

    private readonly object _gate = new();
    private readonly IDriverLoop _driver;
    private readonly IJob[] _jobs; // In the order in which a write passes them.
    private readonly bool[] _isRunning;
    private int _idleCount;
    private bool _isWaking;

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
        lock (_gate)
        {
            if (!_isRunning[DriverJob]) // Otherwise its thread looks for work afterwards.
            {
                WakeOne();
            }
        }
    }

    private void Work()
    {
        for (var job = TakeNext(NoJob); job != NoJob; job = TakeNext(job))
        {
            _jobs[job].Run();
            _jobs[job].Complete();
        }
    }

    /// <summary>Waits for a job that is due, and marks it as running. Returns <see cref="NoJob"/> once the member has stopped.</summary>
    private int TakeNext(int finished)
    {
        lock (_gate)
        {
            if (finished != NoJob)
            {
                _isRunning[finished] = false;
            }

            for (var first = finished + 1; !_driver.IsFinished; first = DriverJob)
            {
                var timeoutMs = _driver.PollTick();
                var job = FindDue(first);
                if (job != NoJob)
                {
                    _isRunning[job] = true;
                    if (job != DriverJob && FindDue(DriverJob) != NoJob)
                    {
                        WakeOne();
                    }

                    return job;
                }

                _idleCount++;
                Monitor.Wait(_gate, timeoutMs);
                _idleCount--;
                _isWaking = false;
            }

            Monitor.PulseAll(_gate);
            return NoJob;
        }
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

    private void WakeOne()
    {
        if (_idleCount > 0 && !_isWaking)
        {
            _isWaking = true;
            Monitor.Pulse(_gate);
        }
    }
}
