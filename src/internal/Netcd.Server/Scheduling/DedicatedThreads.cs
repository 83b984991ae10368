namespace Netcd.Server.Scheduling;

/// <summary>Uses dedicated threads for the driver and for each job that writes files, and the thread pool for everything else.</summary>
internal sealed class DedicatedThreads : IMemberThreads
{
    public static readonly DedicatedThreads Instance = new();

    private DedicatedThreads()
    {
    }

    /// <summary>The driver must not run a waiter's continuation, which would put HTTP work on its thread.</summary>
    public TaskCreationOptions CompletionOptions => TaskCreationOptions.RunContinuationsAsynchronously;

    public bool MayBlock => true;

    public void Start(IDriverLoop driver) => DriverThreads.Start(driver);

    /// <summary>Avoids the thread pool, which has one thread per processor: requests would lose one of them for seconds.</summary>
    public Task Run(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
