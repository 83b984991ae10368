using Netcd.Raft;

namespace Netcd.Server.Scheduling;

/// <summary>The driver and its two disk jobs, as <see cref="IMemberThreads"/> runs them. The job itself is one iteration.</summary>
internal interface IDriverLoop : IJob
{
    /// <summary>For the simulator, which inspects it between iterations.</summary>
    RaftNode Node { get; }

    IJob WalWrite { get; }

    IJob WalSync { get; }

    /// <summary>Whether the member has stopped, so that no job will be due again.</summary>
    bool IsFinished { get; }

    /// <summary>Sets what to call when another thread may have made a job due.</summary>
    void OnWork(Action wake);

    /// <summary>Runs an iteration if that cannot block or take long, so any thread may stand in for the job's. It never throws.</summary>
    void RunIfShort();

    /// <summary>Starts a timer that queues the ticks.</summary>
    ITimer TickByTimer(TimeSpan interval, TimeProvider time);

    /// <summary>Lets <see cref="PollTick"/> queue the ticks instead.</summary>
    void TickByPolling(TimeSpan interval);

    /// <summary>Queues a tick of the system clock if one is due. Returns the milliseconds until the next.</summary>
    int PollTick();
}
