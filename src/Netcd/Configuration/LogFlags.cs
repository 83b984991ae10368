using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;
using Netcd.Flags;
using Netcd.Logging;

namespace Netcd.Configuration;

/// <summary>The log flags of etcd 3.5 and 3.6.</summary>
internal static class LogFlags
{
    public static readonly Flag<string> Format = new(
        "log-format", "", FlagReaders.OneOf("", "json", "console"), "Format of the structured log: json or console. Implies --logger=zap.");

    public static readonly Flag<bool> Rotates =
        new("enable-log-rotation", "false", FlagReaders.Boolean, "Rotate the files of --log-outputs.");

    public static readonly Flag<string> RotationConfig = new(
        "log-rotation-config-json", LogRotation.DefaultJson, FlagReaders.Text,
        "Size in MiB at which a log file is rotated, and the days and number of backups to keep (0 keeps all).");

    public static readonly Flag<TimeSpan> WarningApply = V3FlagReaders.Late(
        "warning-apply-duration", "100ms", V3FlagReaders.Duration, "a time such as 100ms",
        "Log a key request or an apply that takes longer, with where its time went.", wasExperimental: true);

    public static readonly Flag<TimeSpan> WarningUnary = V3FlagReaders.Late(
        "warning-unary-request-duration", "300ms", V3FlagReaders.Duration, "a time such as 300ms",
        "Log the statistics of any request that takes longer; 0 for the default.", wasExperimental: true);

    private static readonly FlagReader<string> Levels = FlagReaders.OneOf("debug", "info", "warn", "error", "panic", "fatal");

    /// <summary>Parses a level in any spelling that etcd 3.5 accepts.</summary>
    public static bool ReadLevel(string text, [NotNullWhen(true)] out string? value, [NotNullWhen(false)] out string? problem) => Levels(
        text.ToLowerInvariant() switch
        {
            "" => "info",
            "warning" => "warn",
            "dpanic" => "panic",
            var level => level,
        },
        out value,
        out problem);

    public static LogFormat FormatOf(FlagValues flags) => flags.Get(Format) switch
    {
        "console" => LogFormat.Console,
        "json" => LogFormat.Json,
        _ => flags.Get(EtcdFlags.Logger) == "zap" ? LogFormat.Json : LogFormat.Capnslog,
    };

    /// <summary>Returns null if rotation is off or its configuration is invalid.</summary>
    public static LogRotation? RotationOf(FlagValues flags) =>
        flags.Get(Rotates) && LogRotation.TryParse(flags.Get(RotationConfig), out var rotation, out _) ? rotation : null;

    /// <summary>As in etcd, 0 means the default. The text decides, since 1ns also reads as zero.</summary>
    public static TimeSpan WarningUnaryOf(FlagValues flags) =>
        flags.TextOf(WarningUnary).AsSpan().ContainsAnyInRange('1', '9') ? flags.Get(WarningUnary) : WarningUnary.Default;

    public static IEnumerable<string> Problems(FlagValues flags) =>
        flags.Get(Rotates) && !LogRotation.TryParse(flags.Get(RotationConfig), out _, out var problem)
            ? [$"{flags.NameOf(RotationConfig)}: {problem}"]
            : flags.LateProblems(WarningApply, WarningUnary);

    public static IEnumerable<StartupNote> Notes(FlagValues flags)
    {
        if (flags.Get(Rotates) && !LogOutputs.HasRotatableFile(flags.Get(EtcdFlags.LogOutputs)))
        {
            yield return new(
                LogLevel.Warning, $"{flags.NameOf(Rotates)} has no effect: {flags.NameOf(EtcdFlags.LogOutputs)} names no file to rotate");
        }

        if (!flags.Get(Rotates) && UnsupportedEtcdFlags.IsNonDefault(RotationConfig, flags))
        {
            yield return new(LogLevel.Warning, $"{flags.NameOf(RotationConfig)} has no effect without {flags.NameOf(Rotates)}");
        }

        foreach (var key in RotationOf(flags)?.UnknownKeys ?? [])
        {
            yield return new(LogLevel.Warning, $"{flags.NameOf(RotationConfig)}: unknown key {StrayText.Sanitize(key)} - ignoring");
        }
    }
}
