using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>Waits for a backup's store, and says why, with or without a terminal. Thread-safe.</summary>
internal sealed class ArchiveWaiter(Terminal console, TimeProvider clock)
{
    private static readonly TimeSpan NoteInterval = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private long? _notedAt;

    /// <summary>Blocks before the next attempt of a request.</summary>
    public void Pause(IOException failure, TimeSpan time)
    {
        lock (_gate)
        {
            if (_notedAt is not { } at || clock.GetElapsedTime(at) >= NoteInterval)
            {
                _notedAt = clock.GetTimestamp();
                console.Errors.WriteLine($"Waiting for the backup's store: {failure.Message}");
                console.Errors.Flush();
            }
        }

        Task.Delay(time, clock).Wait();
    }
}
