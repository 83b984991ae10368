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

    /// <summary>Each transaction deletes one key and creates another far away, so every revision has the same number of keys.</summary>
    [Fact]
    public async Task A_concurrent_count_sees_one_revision()
    {
        var store = CreateStore();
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
            Assert.Equal(Keys, ((V3Result.Found)store.Range(new RangeRequest(AllKeys) { CountOnly = true })).Count);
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
