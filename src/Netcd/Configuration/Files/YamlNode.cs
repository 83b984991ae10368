namespace Netcd.Configuration.Files;

/// <summary>A value in a YAML document.</summary>
internal abstract record YamlNode
{
    /// <summary>One word, number or text.</summary>
    /// <param name="Text">Without its quotes.</param>
    /// <param name="IsPlain">Whether it had no quotes: then "yes" means true, and nothing at all means null.</param>
    public sealed record Scalar(string Text, bool IsPlain) : YamlNode
    {
        public bool IsNull => IsPlain && Text is "" or "~" or "null" or "Null" or "NULL";
    }

    public sealed record Sequence(IReadOnlyList<YamlNode> Items) : YamlNode;

    public sealed record Mapping(IReadOnlyList<YamlEntry> Entries) : YamlNode;
}

/// <summary>A key with its value.</summary>
/// <param name="Line">Where the key stands, from 1.</param>
/// <param name="Key">The key as it is written.</param>
/// <param name="Value">The value of the key.</param>
internal sealed record YamlEntry(long Line, string Key, YamlNode Value);
