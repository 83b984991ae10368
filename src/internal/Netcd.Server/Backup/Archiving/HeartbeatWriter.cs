using Netcd.Server.Backup.Archive;
using Netcd.Server.Scheduling;

namespace Netcd.Server.Backup.Archiving;

/// <summary>Stores the heartbeats of one writer. One that fails is repeated soon, and holds up no segment meanwhile.</summary>
internal sealed class HeartbeatWriter(ArchiveStore archive, IMemberThreads threads, TimeProvider time)
{
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(5);

    private readonly Deadline _next = new(time);
    private Heartbeat? _last;

    public bool IsDue => _next.IsDue;

    /// <summary>Makes the next one due, since it has news.</summary>
    public void Hurry() => _next.Set(TimeSpan.Zero);

    public async Task StoreAsync(Heartbeat heartbeat)
    {
        try
        {
            await threads.Run(() => heartbeat.Store(archive, _last));
            _last = heartbeat;
            _next.Set(Heartbeat.Interval);
        }
        catch (IOException)
        {
            _next.Set(RetryDelay); // The next upload or check reports an object store that fails.
        }
    }
}
