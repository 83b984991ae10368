namespace Netcd.Api.V2.Keys;

/// <summary>The raw parameters of a v2 keys request: URL-decoded but not yet validated.</summary>
/// <remarks>The first value of a name wins, so the body is added before the query. Unknown names are ignored.</remarks>
internal sealed class V2Form
{
    private const int ParameterCount = (int)V2Parameter.Value + 1;

    private readonly byte[]?[] _values = new byte[]?[ParameterCount];
    private uint _present;

    public bool IsEmpty => _present == 0;

    /// <summary>Returns whether the parameter is present, with or without a value.</summary>
    public bool Has(V2Parameter parameter) => (_present & Bit(parameter)) != 0;

    /// <summary>Returns whether the parameter is present with an empty value.</summary>
    public bool HasEmpty(V2Parameter parameter) => Has(parameter) && this[parameter].Length == 0;

    /// <summary>The value of a parameter; empty if it is absent.</summary>
    public byte[] this[V2Parameter parameter] => _values[(int)parameter] ?? [];

    /// <summary>Stores a copy of the value, unless the name is unknown or already has one.</summary>
    public void AddIfAbsent(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
    {
        if (NameToParameter(name) is { } parameter && !Has(parameter))
        {
            _values[(int)parameter] = value.ToArray();
            _present |= Bit(parameter);
        }
    }

    private static uint Bit(V2Parameter parameter) => 1u << (int)parameter;

    /// <summary>Looks up a name, switching on its length first. This is a hot path: most requests have one or two parameters.</summary>
    private static V2Parameter? NameToParameter(ReadOnlySpan<byte> name) => name.Length switch
    {
        3 when name.SequenceEqual("ttl"u8) => V2Parameter.Ttl,
        3 when name.SequenceEqual("dir"u8) => V2Parameter.Dir,
        4 when name.SequenceEqual("wait"u8) => V2Parameter.Wait,
        5 when name.SequenceEqual("hints"u8) => V2Parameter.Hints,
        5 when name.SequenceEqual("value"u8) => V2Parameter.Value,
        6 when name.SequenceEqual("quorum"u8) => V2Parameter.Quorum,
        6 when name.SequenceEqual("sorted"u8) => V2Parameter.Sorted,
        6 when name.SequenceEqual("stream"u8) => V2Parameter.Stream,
        7 when name.SequenceEqual("refresh"u8) => V2Parameter.Refresh,
        9 when name.SequenceEqual("recursive"u8) => V2Parameter.Recursive,
        9 when name.SequenceEqual("prevExist"u8) => V2Parameter.PrevExist,
        9 when name.SequenceEqual("prevIndex"u8) => V2Parameter.PrevIndex,
        9 when name.SequenceEqual("prevValue"u8) => V2Parameter.PrevValue,
        9 when name.SequenceEqual("waitIndex"u8) => V2Parameter.WaitIndex,
        16 when name.SequenceEqual("noValueOnSuccess"u8) => V2Parameter.NoValueOnSuccess,
        _ => null,
    };
}
