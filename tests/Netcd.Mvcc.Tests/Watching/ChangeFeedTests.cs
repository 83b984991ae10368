using Netcd.Mvcc.Watching;

namespace Netcd.Mvcc.Tests.Watching;

public sealed class ChangeFeedTests : IDisposable
{
    private readonly MvccStore _store = new();
    private readonly ChangeFeed _feed;
    private int _wakes;

    public ChangeFeedTests()
    {
        _feed = new ChangeFeed(_store, bytesMax: 1000, () => _wakes++);
        _feed.Subscribe(Text.Range("a", "c"));
    }

    [Fact]
    public void Changes_to_unwatched_keys_do_not_wake_the_feed()
    {
        _store.Apply(Text.Put("c", "1"));
        _feed.Unsubscribe(Text.Range("a", "c"));
        _store.Apply(Text.Put("a", "1"));

        Assert.Equal((0, ("", null, 4)), (_wakes, Take()));
    }

    [Fact]
    public void A_revision_is_delivered_once_and_survives_a_compaction()
    {
        _feed.Subscribe(Text.Range("a"));
        _store.Apply(Text.Put("a", "1"));
        _store.Apply(Text.Delete("a"));
        _store.Apply(Text.Put("z", "1"));
        _store.Compact(revision: 4);

        Assert.Equal(("2.0 a=1 (2 2 v1); 3.0 a deleted was a=1 (2 2 v1)", null, 5), Take());
    }

    [Fact]
    public void After_an_overflow_nothing_is_queued_until_the_gap_is_reported()
    {
        _store.Apply(Text.Put("a", "1"));
        _store.Apply(Text.Put("b", new string('x', 1000))); // The largest revision does not count.
        _store.Apply(Text.Put("bb", new string('x', 1000)));
        _store.Apply(Text.Put("a", "2"));
        var batch = _feed.Take();
        Assert.Equal((2, 4, 6), (batch.Revisions.Count, batch.FirstMissed, batch.Next));

        _store.Apply(Text.Put("aa", "1"));
        Assert.Equal(("6.0 aa=1 (6 6 v1)", null, 7), Take());
    }

    [Theory]
    [InlineData(1500)]
    [InlineData(110_000)] // Too large to be copied.
    public void A_large_deletion_is_queued_once_for_all_feeds_and_survives_a_compaction(int keys)
    {
        for (var i = 0; i < keys; i++)
        {
            _store.Apply(Text.Put($"a{i:d6}", "v"));
        }

        Take();
        using var other = new ChangeFeed(_store, bytesMax: 1000, static () => { });
        using var unrelated = new ChangeFeed(_store, bytesMax: 1000, static () => Assert.Fail("It was woken."));
        other.Subscribe(Text.Range("a000007"));
        unrelated.Subscribe(Text.Range("z"));

        _store.Apply(Text.Delete("a", "b"));
        _store.Apply(Text.Put("b", "1"));
        _store.Compact(_store.CurrentRevision);
        while (_store.ContinueCompaction())
        {
        }

        var batch = _feed.Take();
        Assert.Null(batch.FirstMissed);
        Assert.Equal([keys, 1], batch.Revisions.Select(static changes => changes.Count));
        Assert.Equal($"{keys + 2}.7 a000007 deleted was a000007=v (9 9 v1)", Text.Of(batch.Revisions[0][7]));
        Assert.Same(batch.Revisions[0], Assert.Single(other.Take().Revisions));
    }

    [Fact]
    public void A_watch_adds_at_most_a_tenth_of_the_store_to_the_memory_of_a_huge_deletion()
    {
        var unwatched = new MvccStore();
        for (var i = 0; i < 110_000; i++)
        {
            _store.Apply(Text.Put($"a{i:d6}", ""));
            unwatched.Apply(Text.Put($"a{i:d6}", ""));
        }

        var bytesMax = _store.ReadSize().MemoryBytes / 10;

        Assert.InRange(MeasureBytes(_store) - MeasureBytes(unwatched), 1, bytesMax);

        static long MeasureBytes(MvccStore store)
        {
            var before = GC.GetAllocatedBytesForCurrentThread();
            store.Apply(Text.Delete("a", "b"));
            return GC.GetAllocatedBytesForCurrentThread() - before;
        }
    }

    [Fact]
    public void Revisions_from_a_snapshot_are_reported_as_missed()
    {
        var loaded = new MvccStore();
        loaded.Apply(Text.Put("a", "1"));

        _store.Restore(loaded);

        Assert.Equal((1, ("", 2, 3)), (_wakes, Take()));
    }

    public void Dispose() => _feed.Dispose();

    private (string Changes, long? FirstMissed, long Next) Take()
    {
        var batch = _feed.Take();
        return (string.Join("; ", batch.Revisions.SelectMany(static changes => changes).Select(Text.Of)), batch.FirstMissed, batch.Next);
    }
}
