namespace Netcd.Server.Driver;

/// <summary>A thread for the driver, one while a snapshot is written, and the thread pool for everything else.</summary>
internal sealed class OwnThreads : IMemberThreads
{
    public static readonly OwnThreads Instance = new();

    private OwnThreads()
    {
    }

    /// <summary>The driver must not run the waiter's code: that would be HTTP work on its thread.</summary>
    public TaskCreationOptions Waiting => TaskCreationOptions.RunContinuationsAsynchronously;

    public void Start(DriverLoop driver) =>
        new Thread(driver.Run) { Name = "netcd driver", IsBackground = true }.Start();

    /// <summary>Not on the pool, which has one thread for each processor: requests would do without that one for seconds.</summary>
    public Task Run(Action work) =>
        Task.Factory.StartNew(work, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
}
