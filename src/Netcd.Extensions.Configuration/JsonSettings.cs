using System.Globalization;
using System.Text.Json;
using Microsoft.Extensions.Configuration;

namespace Netcd.Extensions.Configuration;

/// <summary>Flattens JSON into configuration settings, as the JSON file provider does.</summary>
internal static class JsonSettings
{
    private const char ByteOrderMark = '\uFEFF'; // Visual Studio writes one.

    private static readonly JsonDocumentOptions Options = new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true };

    /// <exception cref="JsonException">The text is not valid JSON.</exception>
    public static Dictionary<string, string?> Read(string path, string json)
    {
        using var document = JsonDocument.Parse(json.AsMemory(json.StartsWith(ByteOrderMark) ? 1 : 0), Options);
        var settings = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        Add(settings, path, document.RootElement);
        return settings;
    }

    private static void Add(Dictionary<string, string?> settings, string path, JsonElement value)
    {
        switch (value.ValueKind)
        {
            case JsonValueKind.Object when !value.EnumerateObject().Any():
                settings[path] = null;
                break;
            case JsonValueKind.Array when value.GetArrayLength() == 0:
                settings[path] = "";
                break;
            case JsonValueKind.Object:
                foreach (var property in value.EnumerateObject())
                {
                    Add(settings, Join(path, property.Name), property.Value);
                }

                break;
            case JsonValueKind.Array:
                var index = 0;
                foreach (var item in value.EnumerateArray())
                {
                    Add(settings, Join(path, index++.ToString(CultureInfo.InvariantCulture)), item);
                }

                break;
            case JsonValueKind.Null:
                settings[path] = null;
                break;
            default:
                settings[path] = value.ToString();
                break;
        }
    }

    /// <summary>
    /// Joins a configuration path and a name. The watched key itself has an empty path, so its content is at the top level.
    /// </summary>
    private static string Join(string path, string name) => path.Length == 0 ? name : ConfigurationPath.Combine(path, name);
}
