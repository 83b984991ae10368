namespace Netcd.Ctl.Subtrees;

/// <summary>A file with a subtree: JSON, or YAML if its name ends so.</summary>
internal static class SubtreeFile
{
    public static bool IsYaml(string name) => Path.GetExtension(name).ToUpperInvariant() is ".YAML" or ".YML";

    /// <summary>Reads either; what begins as JSON is read as that, unless the name says otherwise.</summary>
    /// <exception cref="FormatException">The text is not a subtree in JSON or YAML.</exception>
    public static IReadOnlyList<SubtreeEntry> Read(string name, string text)
    {
        var entries = !IsYaml(name) && text.AsSpan().TrimStart() is ['{' or '[', ..] or ['/', '/' or '*', ..]
            ? SubtreeJson.Read(text)
            : SubtreeYaml.Read(text);
        return entries.CountBy(entry => entry.Path).FirstOrDefault(path => path.Value > 1) is { Key: { } twice }
            ? throw new FormatException($"key {twice} is there twice")
            : entries;
    }
}
