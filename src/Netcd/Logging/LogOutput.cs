namespace Netcd.Logging;

/// <summary>One log destination with its line format.</summary>
internal sealed class LogOutput : IDisposable
{
    private readonly Func<LogEntry, string> _format;
    private readonly Stream _stream;
    private readonly LogWriter _writer;

    /// <param name="name">The destination's name in messages.</param>
    /// <param name="stream">Receives the lines. Disposed with this output.</param>
    /// <param name="format">Formats an entry as a line, including its terminator.</param>
    /// <param name="onFailure">Called when a write fails, once until writing succeeds again.</param>
    public LogOutput(string name, Stream stream, Func<LogEntry, string> format, Action<IOException>? onFailure = null)
    {
        _format = format;
        _stream = stream;
        _writer = new LogWriter(stream, count => format(DroppedLinesEntry(name, count)), onFailure);
    }

    public void Write(in LogEntry entry) => _writer.Write(_format(entry));

    public void Flush() => _writer.Flush();

    /// <summary>Reopens a file after log rotation.</summary>
    /// <exception cref="IOException">The file cannot be opened. Logging continues to the old file.</exception>
    public void Reopen()
    {
        if ((_stream as LogFile ?? (_stream as RotatingLogFile)?.Current) is { } file)
        {
            _writer.Flush(); // Write queued lines to the old file first.
            file.Reopen();
        }
    }

    public void Dispose()
    {
        _writer.Dispose();
        _stream.Dispose();
    }

    private static LogEntry DroppedLinesEntry(string name, long count) => new(
        TimeProvider.System.GetLocalNow(), EtcdLevel.Warning, "etcdmain", EventId: default,
        $"{count} log lines were dropped here: {name} was not read fast enough", Values: null);
}
