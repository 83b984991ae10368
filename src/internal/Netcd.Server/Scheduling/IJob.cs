namespace Netcd.Server.Scheduling;

/// <summary>Recurring work that one thread at a time does: the driver's iteration, the WAL's write or its sync.</summary>
internal interface IJob
{
    /// <summary>Whether there is work to do now. Only asked while the job does not run.</summary>
    bool IsDue { get; }

    /// <summary>Does the work. It may block, and never throws.</summary>
    void Run();

    /// <summary>Publishes the result of <see cref="Run"/>. A simulator lets the disk's time pass in between.</summary>
    void Complete();
}
