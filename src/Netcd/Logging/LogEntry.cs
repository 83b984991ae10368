using Microsoft.Extensions.Logging;

namespace Netcd.Logging;

/// <summary>A log entry before formatting.</summary>
/// <param name="Time">The local time.</param>
/// <param name="Level">The severity.</param>
/// <param name="Package">etcd's package name for the component.</param>
/// <param name="EventId">The event; default for lines that are not events.</param>
/// <param name="Text">The formatted message.</param>
/// <param name="Values">The message's named arguments; null if unknown.</param>
internal readonly record struct LogEntry(
    DateTimeOffset Time,
    EtcdLevel Level,
    string Package,
    EventId EventId,
    string Text,
    IReadOnlyList<KeyValuePair<string, object?>>? Values)
{
    /// <summary>Returns one of the <see cref="Values"/> by name, or null.</summary>
    public object? ValueOf(string name) =>
        Values?.FirstOrDefault(value => name.Equals(value.Key, StringComparison.OrdinalIgnoreCase)).Value;
}
