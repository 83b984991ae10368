using System.Diagnostics.CodeAnalysis;
using System.Text.Json;

namespace Netcd.Logging;

/// <summary>When to rotate a log file, and which backups to keep. Immutable.</summary>
internal sealed record LogRotation
{
    public const string DefaultJson = """{"maxsize": 100, "maxage": 0, "maxbackups": 0, "localtime": false, "compress": false}""";

    private const long MiB = 1024 * 1024;

    public long BytesMax { get; init; } = 100 * MiB;

    /// <summary>0 keeps backups of any age.</summary>
    public int AgeDaysMax { get; init; }

    /// <summary>0 keeps all backups.</summary>
    public int BackupsMax { get; init; }

    /// <summary>Whether the names of backups have the local time instead of UTC.</summary>
    public bool UsesLocalTime { get; init; }

    public bool Compresses { get; init; }

    /// <summary>The keys of the JSON that mean nothing.</summary>
    public IReadOnlyList<string> UnknownKeys { get; init; } = [];

    /// <summary>Parses the JSON of etcd's --log-rotation-config-json.</summary>
    public static bool TryParse(string json, [NotNullWhen(true)] out LogRotation? rotation, [NotNullWhen(false)] out string? problem)
    {
        (rotation, problem) = (new LogRotation(), null);
        try
        {
            using var document = JsonDocument.Parse(json);
            foreach (var property in document.RootElement.EnumerateObject())
            {
                rotation = rotation.With(property);
            }
        }
        catch (JsonException)
        {
            problem = $"improperly formatted log rotation config (give JSON such as {DefaultJson})";
        }
        catch (Exception failure) when (failure is InvalidOperationException or FormatException)
        {
            problem = $"invalid log rotation config (give whole numbers from 0, and booleans, as in {DefaultJson})";
        }

        return problem is null;
    }

    private static int CountOf(JsonProperty property) =>
        property.Value.GetInt32() is >= 0 and var count ? count : throw new FormatException();

    private LogRotation With(JsonProperty property) => property.Name.ToUpperInvariant() switch
    {
        _ when property.Value.ValueKind == JsonValueKind.Null => this,
        "MAXSIZE" => CountOf(property) is > 0 and var size ? this with { BytesMax = size * MiB } : this,
        "MAXAGE" => this with { AgeDaysMax = CountOf(property) },
        "MAXBACKUPS" => this with { BackupsMax = CountOf(property) },
        "LOCALTIME" => this with { UsesLocalTime = property.Value.GetBoolean() },
        "COMPRESS" => this with { Compresses = property.Value.GetBoolean() },
        _ => this with { UnknownKeys = [.. UnknownKeys, property.Name] },
    };
}
