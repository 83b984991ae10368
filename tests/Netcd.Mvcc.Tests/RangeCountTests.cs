using Netcd.Mvcc.Requests;
using Netcd.TestKit;

namespace Netcd.Mvcc.Tests;

/// <summary>A page has the exact count of its range at any revision, and scans little more than its own keys.</summary>
public sealed class RangeCountTests
{
    /// <summary>Enough for five branches of the index, so that ranges cover whole branches.</summary>
    private const int Keys = 140_000;

    private static readonly KeyRange AllKeys = Text.Range("\0", "\0");

    /// <summary>The model is a bit per key and revision. Runs of writes split leaves; compactions merge and remove them.</summary>
    [Theory]
    [InlineData(1UL)]
    [InlineData(2UL)]
    [InlineData(3UL)]
    public void Pages_match_a_model_at_current_and_past_revisions(ulong seed)
    {
        var random = new SeededRandom(seed);
        var store = new MvccStore();
        var exists = new bool[2 * Keys];
        List<(long Revision, bool[] Exists)> history = [];
        Put(from: 0, to: exists.Length, step: 2);
        for (var round = 0; round < 150; round++)
        {
            var from = random.Below(exists.Length);
            var to = Math.Min(exists.Length, from + 1 + random.Below(random.OneIn(20) ? 90_000 : random.OneIn(2) ? 1500 : 3));
            if (random.OneIn(2))
            {
                Put(from, to, step: 1 + random.Below(4));
            }
            else
            {
                store.Apply(Text.Delete(Name(from), Name(to)), hasWaiter: false);
                Array.Clear(exists, from, to - from);
            }

            history.Add((store.CurrentRevision, [.. exists]));
            if (random.OneIn(15))
            {
                history.RemoveRange(0, random.Below(history.Count));
                store.Compact(history[0].Revision);
            }

            for (var steps = random.Below(100); steps > 0; steps--)
            {
                store.ContinueCompaction();
            }

            for (var check = 0; check < 6; check++)
            {
                CheckPage(history[check < 2 ? history.Count - 1 : random.Below(history.Count)]);
            }
        }

        void Put(int from, int to, int step)
        {
            for (var key = from; key < to; key += step)
            {
                store.Apply(Text.Put(Name(key), "v"));
                exists[key] = true;
            }
        }

        void CheckPage((long Revision, bool[] Exists) model)
        {
            var (from, isOpen, limit) = (random.Below(random.OneIn(2) ? 300 : exists.Length), random.OneIn(3), 1 + random.Below(200));
            var to = isOpen ? exists.Length : random.Below(exists.Length);
            var request = new RangeRequest(Text.Range(Name(from), isOpen ? "\0" : Name(to)))
            {
                Revision = model.Revision,
                Limit = limit,
                CountOnly = random.OneIn(3),
                Order = random.OneIn(2) ? SortOrder.None : SortOrder.Ascending,
            };
            var length = Math.Max(0, to - from);
            var count = model.Exists.AsSpan(from, length).Count(true);
            var page = Enumerable.Range(from, length).Where(key => model.Exists[key]).Take(request.CountOnly ? 0 : limit).Select(Name);

            Assert.Equal(
                $"seed {seed}: {Text.Found(store.CurrentRevision, page, count, !request.CountOnly && count > limit)}",
                $"seed {seed}: {Text.Of(store.Range(request with { KeysOnly = true }))}");
        }
    }

    [Fact]
    public void A_page_scans_few_keys_even_after_later_writes()
    {
        var store = CreateStore();
        var page = new RangeRequest(AllKeys) { Limit = 500, Revision = store.CurrentRevision };
        for (var key = 0; key < Keys; key += 50)
        {
            store.Apply(Text.Put(Name(key), "updated"));
        }

        store.Apply(Text.Delete(Name(Keys / 2)));

        Assert.InRange(store.CountScannedAtMost(page), 501, 1000);
        Assert.InRange(store.CountScannedAtMost(page with { CountOnly = true }), 1, 500);
        Assert.Equal(Keys, store.CountScannedAtMost(page with { Order = SortOrder.Descending }));
        Assert.Equal(Keys, store.CountAtMost(AllKeys));
    }

    /// <summary>Every leaf changes, so no count in the index holds for the older revisions.</summary>
    [Fact]
    public void A_count_after_scattered_creates_and_deletes_scans_only_those()
    {
        var store = CreateStore();
        var range = Text.Range(Name(10_000), Name(Keys - 10_000));
        List<(long Revision, long Count)> history = [(store.CurrentRevision, Keys - 20_000)];
        for (var round = 0; round < 3000; round++)
        {
            var key = round * 7919 % Keys;
            MvccRequest[] writes = (round % 4) switch
            {
                0 => [Text.Put(Name(key), "updated")],
                1 => [Text.Delete(Name(key))],
                2 => [Text.Delete(Name(key)), Text.Put(Name(key), "again"), Text.Put($"{Name(key)}+", "v")],
                _ => [Text.Put($"{Name(key)}+", "v")],
            };
            store.Apply(new TxnRequest(Compares: [], [.. writes], Failure: []));
            var change = round % 4 == 0 || !range.Contains(Text.Bytes(Name(key))) ? 0 : round % 4 == 1 ? -1 : 1;
            history.Add((store.CurrentRevision, history[^1].Count + change));
        }

        store.Compact(history[0].Revision);
        foreach (var (revision, count) in history.Where(static (_, index) => index % 37 == 0))
        {
            var request = new RangeRequest(range) { Revision = revision, CountOnly = true };
            Assert.Equal(count, ((V3Result.Found)store.Range(request)).Count);
            Assert.InRange(store.CountScannedAtMost(request), 1, 10_000);
        }
    }

    [Fact]
    public void A_page_scans_neither_leaves_of_tombstones_nor_the_tombstones_after_its_end()
    {
        var store = CreateStore();
        var page = new RangeRequest(AllKeys) { Limit = 500 };

        store.Apply(Text.Delete(Name(40_000), Name(Keys)), hasWaiter: false);
        Assert.InRange(store.CountScannedAtMost(page), 501, 1000);

        store.Apply(Text.Delete(Name(0), Name(39_999)), hasWaiter: false);
        Assert.Equal($"found {Keys + 3} 1 [{Name(39_999)}]", Text.Of(store.Range(page with { KeysOnly = true })));

        store.Apply(Text.Delete(Name(39_999)));
        Assert.InRange(store.CountScannedAtMost(page), 1, 2000);
    }

    /// <summary>Each transaction deletes one key and creates another far away, so every revision has the same number of keys.</summary>
    [Fact]
    public async Task A_concurrent_count_sees_one_revision()
    {
        var store = CreateStore();
        var first = store.CurrentRevision;
        var writer = Task.Run(() =>
        {
            for (var round = 0; round < 30_000; round++)
            {
                var created = Text.Put($"{Name(round * 7919 % Keys)}+", "v");
                store.Apply(new TxnRequest(Compares: [], [Text.Delete(Name(round + 40_000)), created], Failure: []));
            }
        });

        do
        {
            var count = new RangeRequest(AllKeys) { CountOnly = true };
            Assert.Equal(Keys, ((V3Result.Found)store.Range(count)).Count);
            Assert.Equal(Keys, ((V3Result.Found)store.Range(count with { Revision = first })).Count);
        }
        while (!writer.IsCompleted);
        await writer;
    }

    private static MvccStore CreateStore()
    {
        var store = new MvccStore();
        for (var key = 0; key < Keys; key++)
        {
            store.Apply(Text.Put(Name(key), "v"));
        }

        return store;
    }

    private static string Name(int key) => $"k{key:D6}";
}
