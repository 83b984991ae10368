using Microsoft.Extensions.Logging;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>Prints the data directory's warnings, which describe each change that a repair makes to a file.</summary>
internal sealed class RepairLogger(TextWriter output) : ILogger
{
    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= LogLevel.Warning;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
        {
            output.WriteLine(formatter(state, exception));
        }
    }
}
