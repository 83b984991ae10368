using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Netcd.Extensions.Hosting.Connections;

/// <summary>Creates loggers before the application has its logging. They discard their messages until it has. Thread-safe.</summary>
internal sealed class DeferredLog : ILoggerFactory
{
    private volatile ILoggerFactory _target = NullLoggerFactory.Instance;

    public void ForwardTo(ILoggerFactory target) => _target = target;

    public ILogger CreateLogger(string categoryName) => new Forwarder(this, categoryName);

    public void AddProvider(ILoggerProvider provider) => _target.AddProvider(provider);

    /// <summary>Stops forwarding, since the application's factory throws once it is disposed.</summary>
    public void Dispose() => _target = NullLoggerFactory.Instance;

    private sealed class Forwarder(DeferredLog log, string category) : ILogger
    {
        private ILogger Target => log._target.CreateLogger(category); // The factory caches its loggers.

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => Target.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => Target.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Target.Log(logLevel, eventId, state, exception, formatter);
    }
}
