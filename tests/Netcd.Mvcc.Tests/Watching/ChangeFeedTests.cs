using Netcd.Mvcc.Watching;

namespace Netcd.Mvcc.Tests.Watching;

public sealed class ChangeFeedTests : IDisposable
{
    private readonly RevisionStore _store = new();
    private readonly ChangeFeed _feed;
    private int _wakes;

    public ChangeFeedTests()
    {
        _feed = new ChangeFeed(_store, bytesMax: 1000, () => _wakes++);
        _feed.Follow(Text.Range("a", "c"));
    }

    [Fact]
    public void Changes_of_keys_that_it_does_not_follow_do_not_wake_it()
    {
        _store.Apply(Text.Put("c", "1"));
        _feed.Leave(Text.Range("a", "c"));
        _store.Apply(Text.Put("a", "1"));

        Assert.Equal((0, ("", null, 4)), (_wakes, Take()));
    }

    [Fact]
    public void A_revision_comes_once_and_outlives_a_compaction()
    {
        _feed.Follow(Text.Range("a"));
        _store.Apply(Text.Put("a", "1"));
        _store.Apply(Text.Delete("a"));
        _store.Apply(Text.Put("z", "1"));
        _store.Compact(revision: 4);

        Assert.Equal(("2.0 a=1 (2 2 v1); 3.0 a deleted was a=1 (2 2 v1)", null, 5), Take());
    }

    [Fact]
    public void Nothing_is_queued_behind_a_revision_that_did_not_fit_until_that_is_told()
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
    public void A_revision_with_very_many_changes_is_left_to_the_history_if_it_reaches_the_keys(string end, long? missed)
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
    public void What_comes_with_a_snapshot_is_left_to_the_history()
    {
        var loaded = new RevisionStore();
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
