namespace Netcd.Server.Scheduling;

/// <summary>Schedules a member's work: on dedicated threads, or sequentially under a simulator.</summary>
internal interface IMemberThreads
{
    /// <summary>
    /// The options for tasks that the driver completes, so that their continuations never run inside the driver. None are needed if the
    /// synchronization context is a private queue.
    /// </summary>
    TaskCreationOptions CompletionOptions { get; }

    /// <summary>Starts running the driver and its disk jobs.</summary>
    void Start(IDriverLoop driver);

    /// <summary>Runs background work alongside the driver.</summary>
    Task Run(Action work);
}
