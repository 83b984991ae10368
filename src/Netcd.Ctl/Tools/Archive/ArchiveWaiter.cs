using Netcd.Ctl.Output;
using Netcd.Server.Backup.Reading;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>Waits for a backup's store or writer, and says why, with or without a terminal. Thread-safe.</summary>
internal sealed class ArchiveWaiter(Terminal console, TimeProvider clock)
{
    private static readonly TimeSpan NoteInterval = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private long? _notedAt;

    /// <summary>Blocks before the next attempt of a request.</summary>
    public void Pause(IOException failure, TimeSpan time) => Pause($"Waiting for the backup's store: {failure.Message}", time);

    /// <summary>Blocks before the next look at a backup that does not have a time yet.</summary>
    public void Pause(Coverage coverage, TimeSpan time) =>
        Pause($"Waiting for the backup's writer: the backup is complete only until {coverage.End}.", time);

    private void Pause(string reason, TimeSpan time)
    {
        lock (_gate)
        {
            if (_notedAt is not { } at || clock.GetElapsedTime(at) >= NoteInterval)
            {
                _notedAt = clock.GetTimestamp();
                console.Note(reason);
            }
        }

        Task.Delay(time, clock).Wait();
    }
}
