namespace Netcd.Configuration.Files;

/// <summary>A value in a YAML document.</summary>
internal closed record YamlNode
{
    /// <summary>A scalar value.</summary>
    /// <param name="Text">The text without quotes.</param>
    /// <param name="IsPlain">Whether it was unquoted. Only then does "yes" mean true and an empty value mean null.</param>
    public sealed record Scalar(string Text, bool IsPlain) : YamlNode
    {
        public bool IsNull => IsPlain && Text is "" or "~" or "null" or "Null" or "NULL";
    }

    public sealed record Sequence(IReadOnlyList<YamlNode> Items) : YamlNode;

    public sealed record Mapping(IReadOnlyList<YamlEntry> Entries) : YamlNode;
}

/// <summary>A key and its value.</summary>
/// <param name="Line">The key's 1-based line number.</param>
/// <param name="Key">The key as written.</param>
/// <param name="Value">The key's value.</param>
internal sealed record YamlEntry(long Line, string Key, YamlNode Value);
