namespace Netcd.GoText;

/// <summary>A value in a request's JSON body.</summary>
public sealed record GoJsonValue(GoJsonKind Kind)
{
    /// <summary>The undecoded bytes of a string, without the quotes. Empty for other kinds.</summary>
    public ReadOnlyMemory<byte> RawText { get; init; }

    /// <summary>The decoded string, or empty for other kinds. Decoded on demand, so that a secret never becomes a .NET string.</summary>
    public string Text => GoJsonString.Decode(RawText.Span);

    /// <summary>The elements of an array, empty otherwise.</summary>
    public IReadOnlyList<GoJsonValue> Items { get; init; } = [];

    /// <summary>The members of an object in source order, including duplicates.</summary>
    public IReadOnlyList<KeyValuePair<string, GoJsonValue>> Members { get; init; } = [];

    /// <summary>The name that Go's decoder uses for this kind.</summary>
    public string KindName => Kind switch
    {
        GoJsonKind.Null => "null",
        GoJsonKind.Bool => "bool",
        GoJsonKind.Number => "number",
        GoJsonKind.String => "string",
        GoJsonKind.Array => "array",
        _ => "object",
    };
}
