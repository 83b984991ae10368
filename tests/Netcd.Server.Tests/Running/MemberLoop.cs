using Netcd.Server.Scheduling;
using Netcd.TestKit.Time;

namespace Netcd.Server.Tests.Running;

/// <summary>Runs the drivers, disk jobs and background work of all members of a test in that test's event loop.</summary>
internal sealed class MemberLoop : TestLoop, IMemberThreads
{
    /// <summary>The loop of the running test.</summary>
    public static MemberLoop OfTest => OfThread as MemberLoop ?? throw new InvalidOperationException("This test runs on real threads.");

    /// <summary>That loop, or real threads for a test that has none.</summary>
    public static IMemberThreads Threads => OfThread as IMemberThreads ?? DedicatedThreads.Instance;

    public TaskCreationOptions WaiterOptions => TaskCreationOptions.None;

    public WorkerPool[] Pools => field ??= LongWork.CreatePools(this, processors: 2);

    /// <summary>Set it before a WAL begins a segment while its sync is blocked. Its lock would stop the whole loop.</summary>
    public bool WritesWaitForSyncs { get; set; }

    public void Start(IDriverLoop driver)
    {
        IJob[] jobs = [driver, driver.WalWrite, driver.WalSync];
        HashSet<IJob> running = []; // A test may block some.
        var deferring = new DeferringContext(this);
        driver.OnWork(Wake);
        Wake();

        void Wake() => Array.ForEach(jobs, job => Post(() => RunIfDue(job)));

        void RunIfDue(IJob job)
        {
            var waits = WritesWaitForSyncs && job == driver.WalWrite && running.Contains(driver.WalSync);
            if (!driver.IsFinished && !waits && job.IsDue && running.Add(job))
            {
                SetSynchronizationContext(deferring);
                job.Run();
                job.Complete();
                running.Remove(job);
                Wake();
            }
        }
    }

    void IMemberThreads.Post(Action<object?> work, object? state) => Post(new SendOrPostCallback(work), state);

    public Task Run(Action work)
    {
        var task = new Task(work);
        Post(() => task.RunSynchronously(TaskScheduler.Default));
        return task;
    }

    /// <summary>Keeps the continuations that a job wakes from running within that job.</summary>
    private sealed class DeferringContext(MemberLoop loop) : SynchronizationContext
    {
        public override void Post(SendOrPostCallback d, object? state) => loop.Post(d, state);
    }
}
