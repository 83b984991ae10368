namespace Netcd.Mvcc.Auth;

/// <summary>Orders names by their bytes, as Go and bbolt do. UTF-16 units have the same order, except for surrogates.</summary>
internal sealed class Utf8Order : IComparer<string>
{
    public static readonly Utf8Order Instance = new();

    public int Compare(string? x, string? y)
    {
        var common = x.AsSpan().CommonPrefixLength(y);
        return common == x!.Length || common == y!.Length ? x.Length - y!.Length
            : char.IsSurrogate(x[common]) || char.IsSurrogate(y[common]) ? AuthName.Encode(x).AsSpan().SequenceCompareTo(AuthName.Encode(y))
            : x[common] - y[common];
    }
}
