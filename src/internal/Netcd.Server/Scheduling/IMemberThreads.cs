namespace Netcd.Server.Scheduling;

/// <summary>Schedules a member's work: on dedicated threads, or sequentially under a simulator.</summary>
internal interface IMemberThreads
{
    /// <summary>
    /// The options for tasks that the driver completes, so that their continuations never run inside the driver. None are needed if the
    /// synchronization context is a private queue.
    /// </summary>
    TaskCreationOptions CompletionOptions { get; }

    /// <summary>The time that this iteration has waited for the disk without the clock advancing. Zero outside a simulator.</summary>
    TimeSpan DiskTime { get; }

    /// <summary>Starts running the driver's iterations.</summary>
    void Start(IDriverLoop driver);

    /// <summary>Runs background work alongside the driver.</summary>
    Task Run(Action work);
}
