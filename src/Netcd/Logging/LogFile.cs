using Netcd.Platform;

namespace Netcd.Logging;

/// <summary>An append-only log file that can be reopened by path. It may be a named pipe that has no reader yet. Thread-safe.</summary>
internal sealed class LogFile : WriteOnlyStream
{
    private readonly Lock _gate = new();
    private readonly string _path;
    private readonly string _name;
    private readonly bool _isPrivate;
    private FileStream _file;
    private FileStream? _next; // Replaces the current file before the next write.

    /// <param name="path">The file's path.</param>
    /// <param name="name">Its description in messages, such as "audit log of --audit-log".</param>
    /// <param name="isPrivate">Whether only its owner may read it.</param>
    /// <exception cref="IOException">The file cannot be opened. The message says which file, why and what to do.</exception>
    public LogFile(string path, string name, bool isPrivate)
    {
        _path = path;
        _name = name;
        _isPrivate = isPrivate;
        _file = Open();
    }

    /// <summary>The size of the open file; null for a pipe or a terminal.</summary>
    public long? Bytes
    {
        get
        {
            lock (_gate)
            {
                SwitchToNextFile();
                return _file.CanSeek ? RandomAccess.GetLength(_file.SafeFileHandle) : null;
            }
        }
    }

    /// <summary>Reopens the file after log rotation.</summary>
    /// <exception cref="IOException">The file cannot be opened. Logging continues to the old file.</exception>
    public void Reopen()
    {
        Interlocked.Exchange(ref _next, Open())?.Dispose();
        RunUnlessWriting(SwitchToNextFile);
    }

    public override void Write(ReadOnlySpan<byte> buffer)
    {
        lock (_gate)
        {
            SwitchToNextFile();
            SystemFiles.Current.Append(_file, buffer);
        }
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            RunUnlessWriting(() =>
            {
                SwitchToNextFile();
                _file.Dispose();
            });
        }

        base.Dispose(disposing);
    }

    /// <summary>
    /// Runs the action unless a write is in progress. Never waits: a write to a full pipe blocks until it is read, and the process may
    /// need to exit.
    /// </summary>
    private void RunUnlessWriting(Action action)
    {
        if (_gate.TryEnter())
        {
            try
            {
                action();
            }
            finally
            {
                _gate.Exit();
            }
        }
    }

    private void SwitchToNextFile()
    {
        if (Interlocked.Exchange(ref _next, null) is { } next)
        {
            _file.Dispose();
            _file = next;
        }
    }

    private FileStream Open()
    {
        try
        {
            return SystemFiles.Current.OpenForAppend(_path, _isPrivate);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            var reason = failure is SystemCallException ? $"{_path}: {failure.Message}" : failure.Message;
            throw new IOException($"cannot open the {_name}: {reason} (give a file that netcd may create or write)");
        }
    }
}
