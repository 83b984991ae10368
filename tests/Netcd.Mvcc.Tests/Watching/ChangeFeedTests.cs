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
        _store.Apply(Text.Put("b", new string('x', 1000)));
        _store.Apply(Text.Put("a", "2"));
        Assert.Equal(("2.0 a=1 (2 2 v1)", 3, 5), Take());

        _store.Apply(Text.Put("aa", "1"));
        Assert.Equal(("5.0 aa=1 (5 5 v1)", null, 6), Take());
    }

    [Theory]
    [InlineData("z", 1503L)]
    [InlineData("a", null)]
    public void A_very_large_revision_is_reported_as_missed_if_it_overlaps_the_watched_keys(string end, long? missed)
    {
        for (var i = 0; i < 1500; i++)
        {
            _store.Apply(Text.Put($"{i}", ""));
        }

        _store.Apply(Text.Put("a", "1"));
        Take();
        _store.Apply(Text.Delete("0", end));

        Assert.Equal(("", missed, 1504), Take());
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
