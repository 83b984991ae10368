using Netcd.Platform;

namespace Netcd.Logging;

/// <summary>A log file that is renamed to a backup before it exceeds its size. Only the log's thread writes to it.</summary>
internal sealed class RotatingLogFile : WriteOnlyStream
{
    private readonly string _path;
    private readonly long _bytesMax;
    private readonly LogBackups _backups;
    private readonly Action<string> _onFailure;
    private bool _isFailing;

    /// <param name="file">The open file. Disposed with this stream.</param>
    /// <param name="path">Its path.</param>
    /// <param name="rotation">The limits.</param>
    /// <param name="time">The clock for the names and ages of backups.</param>
    /// <param name="onFailure">Receives the reason why a rotation or purge failed. Logging continues.</param>
    public RotatingLogFile(LogFile file, string path, LogRotation rotation, TimeProvider time, Action<string> onFailure)
    {
        (Current, _path, _bytesMax, _onFailure) = (file, path, rotation.BytesMax, onFailure);
        _backups = new LogBackups(path, rotation, time);
        Purging = Task.Run(Purge);
    }

    public LogFile Current { get; }

    /// <summary>Completes when all backups so far are purged and compressed. That runs in the background, so no line is dropped.</summary>
    public Task Purging { get; private set; }

    /// <summary>Writes whole lines, and rotates only between two of them.</summary>
    public override void Write(ReadOnlySpan<byte> buffer)
    {
        while (Current.Bytes is { } bytes && bytes + buffer.Length > _bytesMax)
        {
            var fitting = buffer[..(int)Math.Max(0, _bytesMax - bytes)].LastIndexOf((byte)'\n') + 1;
            if (bytes + fitting == 0)
            {
                break; // One line is longer than a whole file.
            }

            Current.Write(buffer[..fitting]);
            buffer = buffer[fitting..];
            if (!TryRotate())
            {
                break;
            }
        }

        Current.Write(buffer);
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            Current.Dispose();
        }

        base.Dispose(disposing);
    }

    private bool TryRotate()
    {
        try
        {
            if (File.Exists(_path)) // Someone may have deleted it.
            {
                File.Move(_path, _backups.NextPath());
            }

            Current.Reopen();
            Purging = Purging.ContinueWith(_ => Purge(), TaskScheduler.Default);
            _isFailing = false;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            if (!_isFailing)
            {
                _onFailure(failure.Message);
            }

            _isFailing = true;
        }

        return !_isFailing;
    }

    private void Purge()
    {
        try
        {
            _backups.Purge();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _onFailure(failure.Message);
        }
    }
}
