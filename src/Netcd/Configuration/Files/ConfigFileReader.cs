using System.Globalization;
using Netcd.Flags;
using Netcd.Tls;

namespace Netcd.Configuration.Files;

/// <summary>
/// Reads an etcd configuration file and reports all errors at once. Every file that etcd accepts has the same meaning here. In
/// addition, lists and strings are interchangeable, a numeric name needs no quotes, and a number may be quoted.
/// </summary>
internal sealed class ConfigFileReader
{
    private readonly ConfigFile _file;

    private ConfigFileReader(ConfigFile file) => _file = file;

    /// <param name="path">The file's path.</param>
    /// <param name="flag">The flag or variable that specified it.</param>
    public static ConfigFile Read(string path, string flag)
    {
        var file = new ConfigFile(path) { Values = { [EtcdFlags.ConfigFile] = path } };
        var reader = new ConfigFileReader(file);
        if (Directory.Exists(path))
        {
            file.Problems.Add($"{flag}: {path} is a directory (give the file in it)");
            file.IsComplete = false;
            return file;
        }

        try
        {
            reader.ReadText(TlsFile.ReadText(flag, path));
        }
        catch (TlsFileException failure)
        {
            file.Problems.Add(failure.Message);
            file.IsComplete = false;
        }

        return file;
    }

    private void ReadText(string text)
    {
        var document = YamlDocument.Read(text);
        foreach (var entry in document.Entries)
        {
            ReadEntry(section: "", entry);
        }

        if (document.Error is { } mistake)
        {
            _file.Problems.Add($"{_file.At(mistake.Line)}: {mistake.Text}");
            _file.IsComplete = false;
        }

        if (document.NextDocumentLine is { } line)
        {
            _file.Warnings.Add($"{_file.At(line)}: the rest of the file is ignored, since --- begins another document");
        }
    }

    private void ReadSection(string section, YamlEntry entry)
    {
        switch (entry.Value)
        {
            case YamlNode.Mapping mapping:
                foreach (var inner in mapping.Entries)
                {
                    ReadEntry(section, inner);
                }

                break;
            case YamlNode.Scalar { Text: "" } or YamlNode.Scalar { IsNull: true }:
                break;
            default:
                _file.Problems.Add(
                    $"{_file.At(entry.Line)}: {section} has no value of its own (write its keys below it, indented with spaces)");
                break;
        }
    }

    private void ReadEntry(string section, YamlEntry entry)
    {
        var path = section.Length > 0 ? $"{section}.{entry.Key}" : entry.Key;
        if (ConfigFileKey.Sections.FirstOrDefault(name => KeyEquals(name, path)) is { } inner)
        {
            ReadSection(inner, entry);
            return;
        }

        var key = ConfigFileKey.All.Concat(ConfigFileKey.Synonyms)
            .FirstOrDefault(key => key.Section == section && KeyEquals(key.Name, entry.Key));
        if (key is null)
        {
            _file.Warnings.Add(
                $"{_file.At(entry.Line)}: unknown key {StrayText.Sanitize(entry.Key)} - ignoring{Hint(section, entry.Key)}");
            return;
        }

        if (!_file.RecordLine(key.Flag, entry.Line))
        {
            _file.Warnings.Add($"{_file.At(entry.Line)}: {key} is set again here; the last value is used");
            _file.Values.Remove(key.Flag);
            _file.InvalidFlags.Remove(key.Flag);
        }

        var (text, problem) = TextOf(key.Flag, entry.Value);
        problem ??= text is null ? null : key.Flag.Validate(text);
        if (problem is not null)
        {
            var shown = text is null || key.Flag.IsSecret ? "" : $" \"{StrayText.Sanitize(text)}\"";
            _file.Problems.Add($"{_file.At(entry.Line)}: invalid value{shown} for {key}: {problem}");
            _file.InvalidFlags.Add(key.Flag);
        }
        else if (text is not null)
        {
            _file.Values[key.Flag] = text;
        }
    }

    /// <summary>Compares case-insensitively, like Go's JSON decoder, with which etcd reads the file.</summary>
    private static bool KeyEquals(string name, string typed) => name.Equals(typed, StringComparison.OrdinalIgnoreCase);

    /// <summary>Suggests the key that the user probably meant: for a flag's own name, a key of another section, or a typo.</summary>
    private static string Hint(string section, string typed)
    {
        var name = typed.Replace('_', '-').Trim(); // Non-breaking spaces copied from web pages end up in the key.
        var meant = ConfigFileKey.All.FirstOrDefault(key => key.Section == section && KeyEquals(key.Name, name))
            ?? ConfigFileKey.All.FirstOrDefault(key => KeyEquals(key.Flag.Name, name))
            ?? ConfigFileKey.All.FirstOrDefault(key => KeyEquals(key.Name, name));
        if (meant is not null)
        {
            return meant.Section == section ? $" (write {meant.Name})"
                : meant.Section.Length == 0 ? $" (write {meant.Name} without indentation)"
                : $" (write {meant.Name} in the section {meant.Section})";
        }

        var nearest = NearestName.Find(
            name, ConfigFileKey.All.Where(key => key.Section == section).Select(key => key.Name)
                .Concat(section.Length == 0 ? ConfigFileKey.Sections : []));
        return nearest is null ? "" : $" (did you mean {nearest}?)";
    }

    /// <summary>Converts a YAML value to the flag's command-line form. The text is null if the value counts as unset.</summary>
    private static (string? Text, string? Problem) TextOf(Flag flag, YamlNode value)
    {
        switch (value)
        {
            case YamlNode.Scalar scalar:
                return (TextOf(flag, scalar), null);
            case YamlNode.Sequence list when list.Items.All(item => item is YamlNode.Scalar):
                return (TextOf(flag, new YamlNode.Scalar(Joined(list), IsPlain: false)), null);
            default:
                return (null, "expected one value or a list of values");
        }
    }

    private static string Joined(YamlNode.Sequence list) =>
        string.Join(',', list.Items.Cast<YamlNode.Scalar>().Where(item => !item.IsNull).Select(item => item.Text));

    private static string? TextOf(Flag flag, YamlNode.Scalar scalar)
    {
        if (scalar.Text.Length == 0 || scalar.IsNull)
        {
            // An empty token is a real value that yields different IDs. Any other empty value means the default.
            return flag == EtcdFlags.InitialClusterToken && !scalar.IsNull ? "" : null;
        }

        if (!scalar.IsPlain)
        {
            return scalar.Text;
        }

        return flag.IsBoolean ? NormalizeBoolean(scalar.Text) : NormalizeInteger(flag, scalar.Text);
    }

    private static string NormalizeBoolean(string text) => text.ToLowerInvariant() switch
    {
        "y" or "yes" or "on" => "true",
        "n" or "no" or "off" => "false",
        _ => text,
    };

    /// <summary>Expands scientific notation, because templates write large numbers as 1e+06.</summary>
    private static string NormalizeInteger(Flag flag, string text) =>
        flag.Validate(text) is not null
        && decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
        && number == decimal.Truncate(number)
            ? number.ToString("F0", CultureInfo.InvariantCulture)
            : text;
}
