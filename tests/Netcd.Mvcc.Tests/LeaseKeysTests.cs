using Netcd.Mvcc.Leases;
using Netcd.TestKit;

namespace Netcd.Mvcc.Tests;

public sealed class LeaseKeysTests
{
    /// <summary>The set first grows and then shrinks. Some keys are longer than a chunk.</summary>
    [Theory]
    [InlineData(1UL, 3)]
    [InlineData(2UL, 300)]
    [InlineData(3UL, 3000)]
    public void The_keys_match_a_sorted_set(ulong seed, int distinctKeys)
    {
        const int Steps = 10_000;
        var random = new SeededRandom(seed);
        var (keys, model) = (new LeaseKeys(), new SortedSet<string>(StringComparer.Ordinal));
        for (var step = 0; step < Steps; step++)
        {
            var key = NextKey();
            if (random.Below(Steps) > step)
            {
                keys.Add(Text.Bytes(key));
                model.Add(key);
            }
            else
            {
                keys.Remove(Text.Bytes(key));
                model.Remove(key);
            }

            var from = NextKey();
            var found = keys.FindFrom(Text.Bytes(from));
            Assert.Equal((model.Count, model.GetViewBetween(from, "z").Min), (keys.Count, found is null ? null : Text.Of(found)));
            if (step % 500 == 0)
            {
                Assert.Equal(model.ToList(), keys.Select(static listed => Text.Of(listed.Span)));
                Assert.InRange(keys.MemoryBytes, model.Sum(static one => one.Length), model.Sum(static one => (4 * one.Length) + 100));
            }
        }

        var copy = keys.Copy();
        model.ToList().ForEach(key => keys.Remove(Text.Bytes(key)));
        Assert.Equal((0, 0L), (keys.Count, keys.MemoryBytes));
        Assert.Equal(model.ToList(), copy.Select(static listed => Text.Of(listed.Span)));

        string NextKey() => random.Below(distinctKeys) is var number && number % 50 == 1 ? $"{number}".PadRight(number, 'x') : $"{number}";
    }
}
