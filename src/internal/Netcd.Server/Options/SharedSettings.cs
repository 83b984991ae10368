using System.Collections.Immutable;
using System.Text.Json;
using Netcd.GoText;

namespace Netcd.Server.Options;

/// <summary>The settings that all members of a cluster should agree on, as one member reports them. Immutable.</summary>
/// <remarks>Clients can read them without a password, so a value is never a secret or a location.</remarks>
/// <param name="Values">The values by the name of their flag. One that has no effect on this member is left out.</param>
public sealed record SharedSettings(ImmutableSortedDictionary<string, string> Values)
{
    private const string BackupUrl = "backup-url";
    private const string BackupKey = "backup-key-file";
    private const string BackupRetention = "backup-retention";
    private const string None = "none";
    private const int TextLengthMax = 200;
    private const int ValuesMax = 64;

    private static readonly ImmutableSortedDictionary<string, string> NoValues =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    internal bool HasBackup => Values.GetValueOrDefault(BackupUrl, None) != None;

    internal bool EncryptsBackup => Values.GetValueOrDefault(BackupKey, None) != None;

    /// <summary>Zero without a backup.</summary>
    internal TimeSpan Retention => GoDuration.TryParse(Values.GetValueOrDefault(BackupRetention, ""), out var time) ? time : default;

    /// <param name="options">A member's options.</param>
    /// <param name="backupKeyId">The ID of its backup's key, which every object has in the clear; null without one.</param>
    internal static SharedSettings Of(MemberOptions options, string? backupKeyId)
    {
        var values = NoValues.ToBuilder();
        values[BackupUrl] = options.Archive is null ? None : "set"; // A directory may have another path on each machine.
        if (options.Archive is { } archive)
        {
            values[BackupKey] = backupKeyId is null ? None : $"key {backupKeyId}";
            values[BackupRetention] = Format(archive.Retention);
        }

        return new SharedSettings(values.ToImmutable());
    }

    /// <summary>Reads a peer's status. Returns null if it has no settings, as that of netcd 0.3.0.</summary>
    internal static SharedSettings? Read(JsonElement status) =>
        status.TryGetProperty("settings", out var settings) && settings.ValueKind == JsonValueKind.Object
            ? new SharedSettings(NoValues.SetItems(settings.EnumerateObject().Take(ValuesMax)
                .Select(static setting => KeyValuePair.Create(setting.Name, $"{setting.Value}"))
                .Where(static setting => setting.Value.Length <= TextLengthMax && !setting.Value.Any(char.IsControl))))
            : null;

    /// <summary>Go's durations end at 292 years.</summary>
    private static string Format(TimeSpan time) =>
        GoDuration.Format(Math.Min(time.Ticks, long.MaxValue / TimeSpan.NanosecondsPerTick) * TimeSpan.NanosecondsPerTick);
}
