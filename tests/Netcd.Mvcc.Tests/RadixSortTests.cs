using Netcd.Mvcc.Keys;

namespace Netcd.Mvcc.Tests;

public sealed class RadixSortTests
{
    [Theory]
    [InlineData(0UL)]
    [InlineData(3UL)]
    [InlineData(0x8000_0100_0003_0101UL)]
    [InlineData(ulong.MaxValue)]
    public void Keys_are_sorted_with_their_items_whichever_bits_differ(ulong mask)
    {
        var items = Enumerable.Range(0, 20_000).Select(static item => (long)item).ToArray();
        var original = Array.ConvertAll(items, item => unchecked((ulong)item * 0x9e3779b97f4a7c15) & mask);
        var keys = original.ToArray();

        RadixSort.Sort(keys, items);

        Assert.Equal(original.Order(), keys);
        Assert.Equal(keys, items.Distinct().Select(item => original[item]));
    }
}
