using System.Text.Json;

namespace Netcd.Extensions.Configuration;

/// <summary>Caches the last known content of a directory in a file, as one JSON object of keys and values. Not thread-safe.</summary>
internal sealed class LastGoodFile(string path, Action<Exception> report)
{
    /// <summary>The content of the file; null if it is unknown.</summary>
    private IReadOnlyDictionary<string, string>? _content;

    /// <summary>Reads the file. Returns null if it is missing or unreadable.</summary>
    public IReadOnlyDictionary<string, string>? Read()
    {
        try
        {
            if (!File.Exists(path))
            {
                _content = new Dictionary<string, string>();
                return null;
            }

            using var json = JsonDocument.Parse(File.ReadAllBytes(path));
            _content = json.RootElement.EnumerateObject().ToDictionary(
                key => key.Name, key => key.Value.GetString() ?? "", StringComparer.Ordinal);
            return _content;
        }
        catch (Exception failure) when (IsFileError(failure))
        {
            report(new IOException($"{path} cannot be used: {failure.Message}", failure));
            return null;
        }
    }

    /// <summary>
    /// Replaces the file if the values have changed. The replacement is atomic, so a crash leaves either the old or the new file.
    /// </summary>
    public void Write(IReadOnlyDictionary<string, string> values)
    {
        if (_content?.Count == values.Count && values.All(value => _content.TryGetValue(value.Key, out var old) && old == value.Value))
        {
            return;
        }

        try
        {
            var temporary = $"{path}.next";
            File.Delete(temporary);
            var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
            if (!OperatingSystem.IsWindows())
            {
                options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite; // The settings may contain secrets.
            }

            using (var file = new FileStream(temporary, options))
            using (var json = new Utf8JsonWriter(file))
            {
                json.WriteStartObject();
                foreach (var (key, value) in values)
                {
                    json.WriteString(key, value);
                }

                json.WriteEndObject();
                json.Flush();
                file.Flush(flushToDisk: true);
            }

            File.Move(temporary, path, overwrite: true);
            _content = values;
        }
        catch (Exception failure) when (IsFileError(failure))
        {
            report(new IOException(
                $"{path} cannot be written, so a start without a cluster would have older settings, or none: {failure.Message}", failure));
        }
    }

    private static bool IsFileError(Exception failure) =>
        failure is IOException or UnauthorizedAccessException or ArgumentException or JsonException or InvalidOperationException;
}
