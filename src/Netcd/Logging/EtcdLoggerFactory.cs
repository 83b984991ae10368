using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Netcd.Logging;

/// <summary>Creates loggers that write in etcd's format. This is the only sink, so no providers are needed.</summary>
internal sealed class EtcdLoggerFactory(LogOutputs outputs, LogLevels levels, TimeProvider time) : ILoggerFactory
{
    private readonly ConcurrentDictionary<string, EtcdLogger> _loggers = new(StringComparer.Ordinal);

    public ILogger CreateLogger(string categoryName) =>
        _loggers.GetOrAdd(categoryName, name => new EtcdLogger(PackageName.Of(name), outputs, levels, time));

    public void AddProvider(ILoggerProvider provider) =>
        throw new NotSupportedException("netcd logs to --log-outputs only.");

    /// <summary>Leaves the outputs open, because the process logs its last lines after its components are disposed.</summary>
    public void Dispose()
    {
    }
}
