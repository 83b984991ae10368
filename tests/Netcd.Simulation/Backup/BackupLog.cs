using Microsoft.Extensions.Logging;
using Netcd.Simulation.Running;

namespace Netcd.Simulation.Backup;

/// <summary>Prints what members log about the backup, with the true time.</summary>
internal sealed class BackupLog(Timeline timeline, TextWriter output, string host = "") : ILoggerFactory, ILogger
{
    public ILoggerFactory For(string name) => new BackupLog(timeline, output, name);

    public ILogger CreateLogger(string categoryName) => this;

    public bool IsEnabled(LogLevel logLevel) => true;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (eventId.Name?.StartsWith("Archive", StringComparison.Ordinal) == true)
        {
            output.WriteLine($"{timeline.Now.TotalSeconds:F3} s {host}: {formatter(state, exception)}");
        }
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}
