using System.Globalization;
using Microsoft.Extensions.Logging;

namespace Netcd.Logging;

/// <summary>The audit log, a file that only its owner can read. Thread-safe.</summary>
internal sealed class AuditFile : IDisposable
{
    private readonly LogFile _file;
    private readonly LogWriter _writer;

    private AuditFile(LogFile file, LogWriter writer)
    {
        _file = file;
        _writer = writer;
    }

    /// <exception cref="IOException">The file cannot be opened. The message names the flag and what to do.</exception>
    public static AuditFile Open(string path, string flag, ILogger logger)
    {
        var file = new LogFile(path, $"audit log of {flag}", isPrivate: true);
        var writer = new LogWriter(
            file,
            static count => string.Create(CultureInfo.InvariantCulture, $"{{\"dropped\":{count}}}\n"),
            failure => HostLog.AuditFailed(logger, path, failure.Message));
        return new AuditFile(file, writer);
    }

    /// <summary>Queues a line of JSON without waiting for the disk. Lines that exceed the 1 MB queue are dropped and counted.</summary>
    public void Write(string line) => _writer.Write(LogLine.EscapeJson(line.TrimEnd('\n')) + "\n");

    public void Flush() => _writer.Flush();

    /// <summary>Reopens the file after log rotation.</summary>
    /// <exception cref="IOException">The file cannot be opened. Logging continues to the old file.</exception>
    public void Reopen()
    {
        _writer.Flush(); // Write queued lines to the old file first.
        _file.Reopen();
    }

    public void Dispose()
    {
        _writer.Dispose();
        _file.Dispose();
    }
}
