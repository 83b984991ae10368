namespace Netcd.Server.Scheduling;

/// <summary>Schedules a member's work: on dedicated threads, or sequentially under a simulator.</summary>
internal interface IMemberThreads
{
    /// <summary>
    /// The options for tasks that the driver completes, so that their continuations never run inside the driver. None are needed if the
    /// synchronization context is a private queue.
    /// </summary>
    TaskCreationOptions CompletionOptions { get; }

    /// <summary>Whether background work may block until a peer responds. Under a simulator, that would stop the peer too.</summary>
    bool MayBlock => false;

    /// <summary>Starts running the driver and its disk jobs.</summary>
    void Start(IDriverLoop driver);

    /// <summary>Runs background work alongside the driver.</summary>
    Task Run(Action work);
}
