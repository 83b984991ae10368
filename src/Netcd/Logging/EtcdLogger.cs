using Microsoft.Extensions.Logging;

namespace Netcd.Logging;

/// <summary>The logger of one etcd package.</summary>
internal sealed class EtcdLogger(string package, LogOutputs outputs, LogLevels levels, TimeProvider time) : ILogger
{
    public bool IsEnabled(LogLevel logLevel) =>
        logLevel switch
        {
            LogLevel.None => false,
            // A notice is logged as Information, and only its event name identifies it.
            LogLevel.Information => levels.For(package) >= EtcdLevel.Notice,
            _ => levels.For(package) >= EtcdLevels.Of(logLevel, default),
        };

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        var level = EtcdLevels.Of(logLevel, eventId);
        var limit = levels.For(package);
        if (logLevel == LogLevel.None || level > limit)
        {
            return;
        }

        var text = formatter(state, exception);
        outputs.Write(new LogEntry(
            time.GetLocalNow(), level, package, eventId, exception is null ? text : $"{text} ({exception.Message})",
            state as IReadOnlyList<KeyValuePair<string, object?>>));
        if (exception is not null && limit >= EtcdLevel.Debug)
        {
            foreach (var line in exception.ToString().Split('\n'))
            {
                outputs.Write(new LogEntry(
                    time.GetLocalNow(), EtcdLevel.Debug, package, EventId: default, line.TrimEnd('\r'), Values: null));
            }
        }

        if (level == EtcdLevel.Critical)
        {
            outputs.Flush(); // The process may be about to exit.
        }
    }

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;
}
