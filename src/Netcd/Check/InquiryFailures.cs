using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Netcd.Check;

/// <summary>Keeps the reasons that a <c>ClusterInquiry</c> logs, by peer URL. Thread-safe.</summary>
internal sealed class InquiryFailures : ILoggerFactory, ILogger
{
    private readonly ConcurrentDictionary<string, string> _reasons = new(StringComparer.Ordinal);

    public string ReasonFor(string peerUrl) => $"{peerUrl}: {_reasons.GetValueOrDefault(peerUrl, "no version")}";

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        var values = state as IReadOnlyList<KeyValuePair<string, object?>> ?? [];
        if (ValueOf("Url") is { } url && ValueOf("Reason") is { } reason)
        {
            _reasons[url] = reason.Split("; ")[0]; // The advice after it is meant for a server.
        }

        string? ValueOf(string name) => values.FirstOrDefault(value => value.Key == name).Value as string;
    }

    public bool IsEnabled(LogLevel logLevel) => true;

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public void Dispose()
    {
    }
}
