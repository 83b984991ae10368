using Netcd.Mvcc.Watching;

namespace Netcd.Mvcc.Tests.Watching;

public sealed class RangeIndexTests
{
    private readonly RangeIndex<int> _index = new();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void It_finds_what_a_search_through_all_ranges_finds(int seed)
    {
        var random = new Random(seed);
        var all = new List<(string Key, string End, int Item)>();
        for (var step = 0; step < 2000; step++)
        {
            if (random.Next(300) < all.Count)
            {
                var gone = all[random.Next(all.Count)];
                all.Remove(gone);
                Assert.Equal(!Has(gone.Key, gone.End), _index.Remove(Text.Range(gone.Key, gone.End), gone.Item));
            }
            else
            {
                var (key, end) = (Key(), random.Next(20) switch { 0 => "\0", < 10 => "", _ => Key() });
                Assert.Equal(!Has(key, end), _index.Add(Text.Range(key, end), step));
                all.Add((key, end, step));
            }

            var (asked, found) = (Text.Bytes(Key()), new List<HashSet<int>>());
            _index.Find(asked, found);
            Assert.Equal(
                all.Where(one => Text.Range(one.Key, one.End).Contains(asked)).Select(static one => one.Item),
                found.SelectMany(static items => items).Order());
        }

        string Key() => random.GetString("abc\u00ff", random.Next(1, 4));
        bool Has(string key, string end) => all.Exists(one => one.Key == key && one.End == end);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(-1)]
    public void Ranges_that_come_and_go_in_order_leave_it_flat(int direction)
    {
        var keys = Enumerable.Range(0, 1000).Select(i => Text.Range($"{5000 + (i * direction)}")).ToList();

        keys.ForEach(key => _index.Add(key, item: 0));
        Assert.Equal(10, _index.Height);

        keys.ForEach(key => _index.Remove(key, item: 0));
        Assert.True(_index.IsEmpty);
    }
}
