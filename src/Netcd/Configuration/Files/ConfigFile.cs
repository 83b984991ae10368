using System.Globalization;
using Netcd.Flags;

namespace Netcd.Configuration.Files;

/// <summary>The flag values read from a configuration file.</summary>
/// <param name="path">The file's path, as the user gave it.</param>
internal sealed class ConfigFile(string path) : FlagSource
{
    private readonly Dictionary<Flag, long> _lines = [];

    /// <summary>Errors, each with its line number.</summary>
    public List<string> Problems { get; } = [];

    /// <summary>Warnings about what etcd silently ignores, mostly unknown keys, each with its line number.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>False if part of the file could not be read.</summary>
    public bool IsComplete { get; set; } = true;

    /// <summary>For example "cert-file (/etc/etcd.yml:12)". Has no location if the file does not set the flag.</summary>
    public override string NameOf(Flag flag) => _lines.TryGetValue(flag, out var line)
        ? $"{ConfigFileKey.TextFor(flag)} ({At(line)})"
        : ConfigFileKey.TextFor(flag);

    public override string OriginOf(Flag flag) => $"file {At(_lines[flag])}";

    /// <summary>Formats a location as "path:line".</summary>
    public string At(long line) => string.Create(CultureInfo.InvariantCulture, $"{path}:{line}");

    /// <summary>Records the line that sets a flag. Returns false if the flag was already set.</summary>
    public bool RecordLine(Flag flag, long line)
    {
        var isFirst = !_lines.ContainsKey(flag);
        _lines[flag] = line;
        return isFirst;
    }
}
