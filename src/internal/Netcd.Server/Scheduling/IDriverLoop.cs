using Netcd.Raft;

namespace Netcd.Server.Scheduling;

/// <summary>The driver, as <see cref="IMemberThreads"/> runs it.</summary>
internal interface IDriverLoop
{
    /// <summary>For the simulator, which inspects it between iterations.</summary>
    RaftNode Node { get; }

    /// <summary>Whether there is work to do now.</summary>
    bool HasWork { get; }

    /// <summary>Runs iterations until the member stops, and waits for work in between.</summary>
    void Run();

    void RunIteration();
}
