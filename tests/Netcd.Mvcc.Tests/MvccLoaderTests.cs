using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Requests;
using Netcd.TestKit;

namespace Netcd.Mvcc.Tests;

/// <summary>A load sorts all keys at once, and must leave what the writes have left.</summary>
public sealed class MvccLoaderTests
{
    /// <summary>The keys differ late, in their length alone, or by zeros at their end. They fill more than one branch.</summary>
    [Fact]
    public void A_loaded_store_has_the_same_keys_at_each_revision_and_compacts_alike()
    {
        var random = new SeededRandom(seed: 1);
        var store = new MvccStore();
        store.Grant(id: 7, ttlSeconds: 60);
        for (var write = 0; write < 70_000; write++)
        {
            var key = new string('p', 1 + random.Below(16)) + string.Concat(
                Enumerable.Range(0, random.Below(12)).Select(_ => "\0\u0001a\u00ff"[random.Below(4)]));
            store.Apply(random.OneIn(8) ? Text.Delete(key) : Text.Put(key, $"{write}", random.OneIn(50) ? 7 : 0), hasWaiter: false);
        }

        var (snapshot, loader) = (store.Freeze(), new MvccLoader());
        foreach (var bucket in MvccLoader.Buckets)
        {
            snapshot.Read(bucket, (key, value) => loader.Add(bucket, key, value));
        }

        Assert.Equal(Describe(store), Describe(loader.Finish()));
    }

    private static List<string> Describe(MvccStore store)
    {
        var half = store.CurrentRevision / 2;
        var all = new RangeRequest(Text.Range("\0", "\0"));
        return
        [
            Text.Of(store.Range(all)),
            Text.Of(store.Range(all with { Revision = half })),
            Text.Of(store.Range(all with { Revision = half, Limit = 1 })),
            $"{store.Compact(half)} {store.ReadSize().Bytes}",
            Text.Of(store.Revoke(id: 7)),
            Text.Of(store.Range(all with { Limit = 1 })),
        ];
    }
}
