using Netcd.Ctl.CommandLine;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>A subtree file: JSON, or YAML if it has a YAML extension.</summary>
internal static class SubtreeFile
{
    public static bool IsYaml(string name) => Path.GetExtension(name).ToUpperInvariant() is ".YAML" or ".YML";

    /// <summary>Parses either format. Text that starts like JSON is parsed as JSON, unless the file has a YAML extension.</summary>
    /// <exception cref="FormatException">The text is not a subtree in JSON or YAML.</exception>
    public static IReadOnlyList<SubtreeEntry> Read(string name, string text, bool isV3 = false)
    {
        var entries = Parse(name, text, isV3);
        return entries.CountBy(entry => entry.Path).FirstOrDefault(path => path.Value > 1) is { Key: { } duplicate }
            ? throw new FormatException($"key {duplicate} is there twice")
            : [.. entries.Where(entry => !entry.IsOnlyNote || (!isV3 && entries.Count == 1))]; // That is an empty directory.
    }

    /// <summary>Returns the API that a file names. Null if it names none, or if it is invalid, which <see cref="Read"/> explains.</summary>
    public static EtcdApi? FindApi(string name, string text)
    {
        try
        {
            return Parse(name, text, isV3: true).FirstOrDefault(static entry => entry.Api is not null)?.Api;
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static IReadOnlyList<SubtreeEntry> Parse(string name, string text, bool isV3) =>
        !IsYaml(name) && text.AsSpan().TrimStart() is ['{' or '[', ..] or ['/', '/' or '*', ..]
            ? SubtreeJson.Read(text, isV3)
            : SubtreeYaml.Read(text, isV3);
}
