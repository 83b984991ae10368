using System.Text.Json;
using Netcd.Extensions.Configuration.Sources;

namespace Netcd.Extensions.Configuration;

/// <summary>Caches the last known content of a directory in a file, as one JSON object of keys and values. Not thread-safe.</summary>
/// <remarks>A second file, with <c>.revision</c> added to the name, has the revision of that content.</remarks>
internal sealed class LastGoodFile(string path, Action<Exception> report)
{
    /// <summary>The content of the file; null if it is unknown.</summary>
    private IReadOnlyDictionary<string, string>? _content;

    private long _revision;

    private string RevisionPath => $"{path}.revision";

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

        if (TryReplace(path, WriteValues))
        {
            _content = values;
        }

        void WriteValues(Utf8JsonWriter json)
        {
            json.WriteStartObject();
            foreach (var (key, value) in values)
            {
                json.WriteString(key, value);
            }

            json.WriteEndObject();
        }
    }

    /// <summary>Returns a revision at which the cluster had the keys. For a file without one, returns the lowest that can be.</summary>
    public long ReadRevision()
    {
        try
        {
            using var json = JsonDocument.Parse(File.ReadAllBytes(RevisionPath));
            return _revision = json.RootElement.GetInt64();
        }
        catch (Exception failure) when (IsFileError(failure) || failure is FormatException)
        {
            return KeyLossDetector.UnknownRevision;
        }
    }

    public void WriteRevision(long revision)
    {
        if (revision != _revision && _content is { Count: > 0 } && TryReplace(RevisionPath, json => json.WriteNumberValue(revision)))
        {
            _revision = revision;
        }
    }

    private bool TryReplace(string target, Action<Utf8JsonWriter> write)
    {
        try
        {
            var temporary = $"{target}.next";
            File.Delete(temporary);
            var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
            if (!OperatingSystem.IsWindows())
            {
                options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite; // The settings may contain secrets.
            }

            using (var file = new FileStream(temporary, options))
            using (var json = new Utf8JsonWriter(file))
            {
                write(json);
                json.Flush();
                file.Flush(flushToDisk: true);
            }

            File.Move(temporary, target, overwrite: true);
            return true;
        }
        catch (Exception failure) when (IsFileError(failure))
        {
            var effect = "so a start without a cluster would have older settings, or none";
            report(new IOException($"{target} cannot be written, {effect}: {failure.Message}", failure));
            return false;
        }
    }

    private static bool IsFileError(Exception failure) =>
        failure is IOException or UnauthorizedAccessException or ArgumentException or JsonException or InvalidOperationException;
}
