using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Tests.Model;
using Netcd.Mvcc.Usage;
using Netcd.TestKit;

namespace Netcd.Mvcc.Tests;

public sealed class PrefixUsageTests
{
    private static readonly string[] Prefixes = ["", "a", "aa", "b\0", "bb", "\xff"];

    private readonly MvccStore _store = new();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Counts_between_writes_compactions_and_restores_add_up_to_the_size_of_the_store(ulong seed)
    {
        var random = new SeededRandom(seed);
        var requests = new RandomMvccRequests(random);
        PrefixCounter[] counters = [.. Prefixes.Select(static prefix => new PrefixCounter(Text.Bytes(prefix)))];
        Write(count: 50);
        _store.Prefixes.Track(new PrefixTable(counters));
        for (var round = 0; round < 60; round++)
        {
            var count = _store.Prefixes.PrepareCount();
            Write(count: 5); // They overtake the count.
            count();
            Write(count: 20);

            Assert.Equal(_store.ReadSize().Bytes - MvccSize.EmptyBytes, _store.Prefixes.Read(counters[0])?.Bytes);
            Assert.Equal(Prefixes.Select(prefix => (KeyUsage?)Measure(prefix)), counters.Select(_store.Prefixes.Read));
            if (round % 10 == 9)
            {
                _store.Restore(Reload());
                Assert.Null(_store.Prefixes.Read(counters[0]));
            }
            else if (_store.Compact(_store.CurrentRevision - random.Below(20)) is V3Result.Compacted)
            {
                Assert.False(_store.Prefixes.IsCurrent(counters[0]));
                _store.ContinueCompaction();
            }
        }

        void Write(int count)
        {
            for (var done = 0; done < count; done++)
            {
                _store.Apply(requests.Next(_store.CurrentRevision));
            }
        }
    }

    [Fact]
    public void A_count_goes_on_after_many_keys_and_takes_nothing_from_the_next_prefix()
    {
        for (var number = 0; number < 10_000; number++)
        {
            _store.Apply(Text.Put($"a{number}", "v"));
        }

        _store.Apply(Text.Put("b", "v"));
        var counter = new PrefixCounter("a"u8);
        _store.Prefixes.Track(new PrefixTable([counter]));
        _store.Prefixes.PrepareCount()();

        Assert.Equal(10_000, _store.Prefixes.Read(counter)?.Keys);
    }

    /// <summary>Takes the keys that exist from a range, and the bytes from a walk of all keys.</summary>
    private KeyUsage Measure(string prefix)
    {
        var all = (V3Result.Found)_store.Range(new RangeRequest(Text.Range("\0", "\0")));
        var live = all.Keys.Where(record => record.Key.StartsWith(Text.Bytes(prefix))).ToArray();
        var bytes = 0L;
        _store.MeasureKeys((key, usage) => bytes += key.StartsWith(Text.Bytes(prefix)) ? usage.Bytes : 0);
        return new(live.Length, bytes, bytes - live.Sum(static record => record.FileBytes));
    }

    private MvccStore Reload()
    {
        var (snapshot, loader) = (_store.Freeze(), new MvccLoader());
        foreach (var bucket in MvccLoader.Buckets)
        {
            snapshot.Read(bucket, (key, value) => loader.Add(bucket, key, value));
        }

        return loader.Finish();
    }
}
