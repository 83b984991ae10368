using Microsoft.Extensions.Logging;

namespace Netcd.Logging;

/// <summary>etcd's log levels, most severe first. The numeric values only define the order.</summary>
internal enum EtcdLevel
{
    Critical,
    Error,
    Warning,
    Notice,
    Info,
    Debug,
    Trace,
}

/// <summary>Formats and parses log levels, and maps .NET's levels to etcd's.</summary>
internal static class EtcdLevels
{
    private const string Letters = "CEWNIDT";

    public static char Letter(this EtcdLevel level) => Letters[(int)level];

    /// <summary>Parses a level as etcd does, ignoring case: CRITICAL or C; ERROR, E or 0; WARNING, W or 1; and so on.</summary>
    public static EtcdLevel? Parse(string text) => text.ToUpperInvariant() switch
    {
        "CRITICAL" or "C" => EtcdLevel.Critical,
        "ERROR" or "E" or "0" => EtcdLevel.Error,
        "WARNING" or "W" or "1" => EtcdLevel.Warning,
        "NOTICE" or "N" or "2" => EtcdLevel.Notice,
        "INFO" or "I" or "3" => EtcdLevel.Info,
        "DEBUG" or "D" or "4" => EtcdLevel.Debug,
        "TRACE" or "T" or "5" => EtcdLevel.Trace,
        _ => null,
    };

    /// <summary>Maps a .NET level to etcd's. .NET has no notice level, so an event whose name starts with "Notice" is a notice.</summary>
    public static EtcdLevel Of(LogLevel level, EventId eventId) => level switch
    {
        LogLevel.Critical => EtcdLevel.Critical,
        LogLevel.Error => EtcdLevel.Error,
        LogLevel.Warning => EtcdLevel.Warning,
        LogLevel.Information when eventId.Name?.StartsWith("Notice", StringComparison.Ordinal) == true => EtcdLevel.Notice,
        LogLevel.Information => EtcdLevel.Info,
        LogLevel.Debug => EtcdLevel.Debug,
        _ => EtcdLevel.Trace,
    };
}
