namespace Netcd.Mvcc.Requests;

/// <summary>Orders keys by their bytes.</summary>
internal sealed class KeyComparer : IComparer<ReadOnlyMemory<byte>>
{
    public static readonly KeyComparer Instance = new();

    public int Compare(ReadOnlyMemory<byte> x, ReadOnlyMemory<byte> y) => x.Span.SequenceCompareTo(y.Span);
}
