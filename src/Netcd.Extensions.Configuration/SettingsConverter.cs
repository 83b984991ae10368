using System.Text.Json;
using Microsoft.Extensions.Configuration;

namespace Netcd.Extensions.Configuration;

/// <summary>Converts keys and values to configuration settings. Not thread-safe.</summary>
internal sealed class SettingsConverter(string directory, ValueFormat format, Action<Exception> reportError)
{
    /// <summary>The last seen state of each key, by path.</summary>
    private Dictionary<string, KeyState> _keys = [];

    /// <summary>The keys that another key overrides by mistake, as last reported. A new value of one is reported again.</summary>
    private HashSet<(string Key, string? Value, string Winner)> _hidden = [];

    /// <summary>The last valid value of each key.</summary>
    public IReadOnlyDictionary<string, string> GoodValues => _keys.Where(key => key.Value.GoodValue is not null)
        .ToDictionary(key => key.Key, key => key.Value.GoodValue!, StringComparer.Ordinal); // Checked for null on the previous line.

    /// <summary>The keys that have never had a valid value, so that their settings are missing.</summary>
    public IEnumerable<string> UnreadableKeys => _keys.Where(key => key.Value.GoodValue is null).Select(key => key.Key);

    public Dictionary<string, string?> ToSettings(IReadOnlyDictionary<string, string> values)
    {
        var keys = new Dictionary<string, KeyState>(StringComparer.Ordinal);
        var all = new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase);
        var sources = new Dictionary<string, string>(StringComparer.OrdinalIgnoreCase);
        var hidden = new HashSet<(string Key, string? Value, string Winner)>();
        foreach (var (key, value) in values)
        {
            var last = _keys.GetValueOrDefault(key) ?? KeyState.Empty;
            var state = last.Value == value ? last
                : ParseSettings(key, value) is { } settings ? new KeyState(value, value, settings)
                : last with { Value = value };
            keys.Add(key, state);
            foreach (var (path, setting) in state.Settings)
            {
                // A key may override a part of the JSON in a key above it.
                if (sources.TryGetValue(path, out var earlier) && PathOf(key).Length <= PathOf(earlier).Length)
                {
                    hidden.Add((earlier, keys[earlier].Value, key));
                }

                (all[path], sources[path]) = (setting, key);
            }
        }

        foreach (var (key, _, winner) in hidden.Except(_hidden))
        {
            reportError(new InvalidOperationException(
                $"The key {winner} overrides {key}, because both define the same setting, and settings ignore case. Delete one of them."));
        }

        (_keys, _hidden) = (keys, hidden);
        return all;
    }

    private string PathOf(string key) =>
        key[directory.TrimEnd('/').Length..].Trim('/').Replace("/", ConfigurationPath.KeyDelimiter, StringComparison.Ordinal);

    /// <summary>Returns null if the value is invalid.</summary>
    private Dictionary<string, string?>? ParseSettings(string key, string value)
    {
        var path = PathOf(key);
        if (format == ValueFormat.Text)
        {
            return new Dictionary<string, string?> { [path] = value };
        }

        try
        {
            return JsonSettings.Read(path, value);
        }
        catch (JsonException malformed)
        {
            reportError(new FormatException(
                $"The value of {key} is not valid JSON, so its settings are unchanged: {malformed.Message}", malformed));
            return null;
        }
    }

    /// <param name="Value">The key's latest value.</param>
    /// <param name="GoodValue">Its last valid value, or null if it never had one.</param>
    /// <param name="Settings">The settings parsed from the last valid value.</param>
    private sealed record KeyState(string? Value, string? GoodValue, IReadOnlyDictionary<string, string?> Settings)
    {
        public static readonly KeyState Empty = new(Value: null, GoodValue: null, new Dictionary<string, string?>());
    }
}
