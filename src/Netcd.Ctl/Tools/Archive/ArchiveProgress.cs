using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Archive;

/// <summary>Shows on a terminal how much of a backup was read, and says everywhere why a command waits. Thread-safe.</summary>
internal sealed class ArchiveProgress(Terminal console, TimeProvider clock)
{
    private const string EraseLine = "\r\u001b[K";

    private static readonly TimeSpan ShowInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan WaitNoteInterval = TimeSpan.FromSeconds(30);

    private readonly Lock _gate = new();
    private long _objects;
    private long _bytes;
    private long? _shownAt;
    private long? _waitNotedAt;
    private bool _isShown;

    /// <summary>Counts an object that was read.</summary>
    public void Add(long bytes)
    {
        using var scope = _gate.EnterScope();
        _objects++;
        _bytes += bytes;
        if (console.IsErrorTerminal && IsDue(ref _shownAt, ShowInterval))
        {
            Write($"{EraseLine}{_bytes / 1e6:0.0} MB of the backup read, in {Pluralizer.Of(_objects, "object", "objects")}");
            _isShown = true;
        }
    }

    /// <summary>Blocks before the next attempt of a request.</summary>
    public void Pause(IOException failure, TimeSpan time)
    {
        lock (_gate)
        {
            if (IsDue(ref _waitNotedAt, WaitNoteInterval))
            {
                End();
                Write($"Waiting for the backup's store: {failure.Message}{console.Errors.NewLine}");
            }
        }

        Task.Delay(time, clock).Wait();
    }

    /// <summary>Erases the progress line.</summary>
    public void End()
    {
        using var scope = _gate.EnterScope();
        if (_isShown)
        {
            _isShown = false;
            Write(EraseLine);
        }
    }

    private bool IsDue(ref long? last, TimeSpan interval)
    {
        if (last is { } at && clock.GetElapsedTime(at) < interval)
        {
            return false;
        }

        last = clock.GetTimestamp();
        return true;
    }

    private void Write(string text)
    {
        console.Errors.Write(text);
        console.Errors.Flush();
    }
}
