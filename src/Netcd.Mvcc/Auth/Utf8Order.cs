using System.Text;

namespace Netcd.Mvcc.Auth;

/// <summary>Orders names by their UTF-8 bytes, as Go and bbolt do. That is the order of code points, not of UTF-16 units.</summary>
internal sealed class Utf8Order : IComparer<string>
{
    public static readonly Utf8Order Instance = new();

    public int Compare(string? x, string? y)
    {
        var common = x.AsSpan().CommonPrefixLength(y);
        return common == x!.Length || common == y!.Length ? x.Length - y!.Length : RankOf(x[common]) - RankOf(y[common]);
    }

    private static int RankOf(char unit) => Rune.IsValid(unit) ? unit : unit + 0x10000; // Surrogates stand for the highest code points.
}
