using Microsoft.Extensions.Logging;
using Netcd.Simulation.Running;
using Netcd.Wire;

namespace Netcd.Simulation.Backup;

/// <summary>Gets what members log about the backup.</summary>
internal sealed class BackupLog(Timeline timeline)
{
    private InvariantViolatedException? _violation;

    /// <summary>Where the lines go, with the true time; null for nowhere.</summary>
    public TextWriter? Output { get; set; }

    /// <summary>The first report of a lost or damaged object; null if there was none.</summary>
    public string? FirstLoss { get; private set; }

    /// <summary>When each member has said that it now writes the backup.</summary>
    public List<TimeSpan> Takeovers { get; } = [];

    public ILoggerFactory For(string host) => new HostLog(this, timeline, host);

    /// <summary>An archiver survives any exception, so the run asks.</summary>
    public void CheckNoViolation()
    {
        if (_violation is not null)
        {
            throw new InvalidOperationException($"An archiver has logged {_violation}");
        }
    }

    private sealed class HostLog(BackupLog log, Timeline timeline, string host) : ILoggerFactory, ILogger
    {
        public ILogger CreateLogger(string categoryName) => this;

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (eventId.Name?.StartsWith("Archive", StringComparison.Ordinal) == true)
            {
                log._violation ??= exception as InvariantViolatedException;
                log.FirstLoss ??= eventId.Name is "ArchiveNeedsBase" or "ArchiveDamaged" ? formatter(state, exception) : null;
                log.Takeovers.AddRange(eventId.Name == "ArchiveContinued" ? [timeline.Now] : []);
                log.Output?.WriteLine($"{timeline.Now.TotalSeconds:F3} s {host}: {formatter(state, exception)}");
            }
        }

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public void Dispose()
        {
        }
    }
}
