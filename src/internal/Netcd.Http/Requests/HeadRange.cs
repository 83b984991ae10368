namespace Netcd.Http.Requests;

/// <summary>A range in the request head. It stores offsets because the head's array may be reallocated.</summary>
internal readonly record struct HeadRange(int Start, int Length)
{
    public int End => Start + Length;

    public ReadOnlySpan<byte> Of(ReadOnlySpan<byte> text) => text.Slice(Start, Length);
}
