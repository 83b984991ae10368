using Netcd.Mvcc.Watching;

namespace Netcd.Mvcc.Tests.Watching;

public sealed class IntervalTreeTests
{
    private readonly IntervalTree<string> _index = new();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Find_matches_a_linear_search(int seed)
    {
        var random = new Random(seed);
        var all = new List<(string Key, string End, string Item)>();
        for (var step = 0; step < 2000; step++)
        {
            if (random.Next(300) < all.Count)
            {
                var removed = all[random.Next(all.Count)];
                all.Remove(removed);
                Assert.Equal(!Has(removed.Key, removed.End), _index.Remove(Text.Range(removed.Key, removed.End), removed.Item));
            }
            else
            {
                var (key, end) = (Key(), random.Next(20) switch { 0 => "\0", < 10 => "", _ => Key() });
                Assert.Equal(!Has(key, end), _index.Add(Text.Range(key, end), $"{step}"));
                all.Add((key, end, $"{step}"));
            }

            var (query, found) = (Text.Bytes(Key()), new List<RangeItems<string>>());
            _index.Find(query, found);
            Assert.Equal(
                all.Where(one => Text.Range(one.Key, one.End).Contains(query)).Select(static one => one.Item).Order(),
                found.SelectMany(ItemsOf).Order());
        }

        string Key() => random.GetString("abc\u00ff", random.Next(1, 4));
        bool Has(string key, string end) => all.Exists(one => one.Key == key && one.End == end);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void Sorted_insertions_and_removals_keep_the_tree_balanced(int direction)
    {
        var keys = Enumerable.Range(0, 1000).Select(i => Text.Range($"{5000 + (i * direction)}")).ToList();

        keys.ForEach(key => _index.Add(key, "item"));
        Assert.Equal(10, _index.Height);

        keys.ForEach(key => _index.Remove(key, "item"));
        Assert.True(_index.IsEmpty);
    }

    [Theory]
    [InlineData(7, 7)]
    [InlineData((1L << 55) - 2, (1L << 55) - 2)]
    [InlineData(1L << 60, long.MaxValue)]
    public void A_range_keeps_its_height_and_never_reports_an_earlier_change(long revision, long reported)
    {
        var range = new RangeItems<string>(new("a"u8.ToArray(), default)) { Height = 30, ChangedAt = revision };

        range.Height--;

        Assert.Equal((29, reported), (range.Height, range.ChangedAt));
    }

    [Fact]
    public void A_range_shares_a_key_of_its_own_and_copies_one_out_of_a_larger_buffer()
    {
        var (key, buffer) = (Text.Bytes("a"), Text.Bytes("xbx"));

        var keys = new CompactKeyRange(new(key, buffer.AsMemory(1, 1))).Keys;

        Assert.True(keys.Key.Span.Overlaps(key));
        Assert.False(keys.End.Span.Overlaps(buffer));
        Assert.Equal(Text.Bytes("b"), keys.End.ToArray());
    }

    private static IEnumerable<string> ItemsOf(RangeItems<string> range)
    {
        foreach (var item in range)
        {
            yield return item;
        }
    }
}
