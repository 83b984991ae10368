using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Tests;

/// <summary>Tests individual rules of the store. <see cref="Model.MvccModelTests"/> tests all of them together.</summary>
public sealed class MvccStoreTests
{
    private readonly MvccStore _store = new();

    [Fact]
    public void A_transaction_takes_one_revision_and_numbers_its_changes()
    {
        Apply(new TxnRequest(Compares: [], [Text.Put("b", "1"), Text.Put("a", "2")], Failure: []));

        var changes = _store.ReadChanges(Text.Range("\0", "\0"), from: 0, revisionsMax: 10, withPrevious: false);

        Assert.Equal(["2.0 b=1 (2 2 v1)", "2.1 a=2 (2 2 v1)"], changes!.Changes.Select(Text.Of)); // Nothing was compacted.
        Assert.Equal((3L, 2L), (changes.Next, _store.CurrentRevision));
    }

    [Fact]
    public void A_no_op_does_not_advance_the_revision()
    {
        Apply(Text.Delete("a", "z"));
        Apply(new TxnRequest(Compares: [], Success: [], Failure: []));
        _store.Grant(id: 7, ttlSeconds: 60);
        _store.Revoke(id: 7);

        Assert.Equal(1, _store.CurrentRevision);
    }

    [Fact]
    public void A_key_deleted_and_put_in_one_transaction_restarts_at_version_1()
    {
        Apply(Text.Put("a", "1"));
        Apply(Text.Put("a", "2"));

        Apply(new TxnRequest(Compares: [], [Text.Delete("a"), Text.Put("a", "3")], Failure: []));

        Assert.Equal("found 4 1 [a=3 (4 4 v1)]", Apply(new RangeRequest(Text.Range("a"))));
        Assert.Equal("found 4 1 [a=2 (2 3 v2)]", Apply(new RangeRequest(Text.Range("a")) { Revision = 3 }));
    }

    [Fact]
    public void Revoking_a_lease_deletes_its_keys_in_one_revision()
    {
        _store.Grant(id: 7, ttlSeconds: 60);
        Apply(Text.Put("b", "1", lease: 7));
        Apply(Text.Put("a", "1", lease: 7));
        Apply(Text.Put("c", "1", lease: 7));
        Apply(Text.Put("c", "2")); // Detaches the key from the lease.

        Assert.Equal("done 6", Text.Of(_store.Revoke(id: 7)));

        var changes = _store.ReadChanges(Text.Range("\0", "\0"), from: 6, revisionsMax: 10, withPrevious: true);
        Assert.Equal(
            ["6.0 a deleted was a=1 (3 3 v1 lease 7)", "6.1 b deleted was b=1 (2 2 v1 lease 7)"], changes!.Changes.Select(Text.Of));
    }

    [Fact]
    public void Revoking_a_lease_deletes_exactly_its_keys_across_many_leaves()
    {
        const int Keys = 5000;
        _store.Grant(id: 7, ttlSeconds: 60);
        for (var i = 0; i < Keys; i++)
        {
            var key = i * 7919 % Keys;
            Apply(Text.Put($"k{key:D4}", "v", lease: IsLeased(key) ? 7 : 0));
        }

        _store.Revoke(id: 7);

        var deleted = _store.ReadChanges(Text.Range("k", "l"), from: Keys + 2, revisionsMax: 10, withPrevious: false)!.Changes;
        var left = (V3Result.Found)_store.Range(new RangeRequest(Text.Range("k", "l")) { CountOnly = true });
        Assert.Equal(
            Enumerable.Range(0, Keys).Where(IsLeased).Select(static (key, sub) => $"{Keys + 2}.{sub} k{key:D4} deleted"),
            deleted.Select(Text.Of));
        Assert.Equal(Keys - deleted.Count, left.Count);

        static bool IsLeased(int key) => key < 1000 || (key > 2000 && key % 3 != 0);
    }

    [Fact]
    public void Tombstones_at_the_compacted_revision_stay_visible_to_watches_until_the_next_compaction()
    {
        Apply(Text.Put("a", "1"));
        Apply(new TxnRequest(Compares: [], Success: [Text.Put("b", "1"), Text.Delete("a")], Failure: []));

        _store.Compact(revision: 3);
        Assert.Equal(["3.0 b=1 (3 3 v1)", "3.1 a deleted"], Changes(from: 3));

        Apply(Text.Put("c", "1"));
        _store.Compact(revision: 4);
        Assert.Equal(["4.0 c=1 (4 4 v1)"], Changes(from: 4));

        IEnumerable<string> Changes(long from) =>
            _store.ReadChanges(Text.Range("\0", "\0"), from, revisionsMax: 10, withPrevious: true)!.Changes.Select(Text.Of);
    }

    [Fact]
    public void The_history_of_a_rarely_changed_key_is_read_in_one_call_despite_many_other_changes()
    {
        for (var i = 0; i < 110_000; i++)
        {
            _store.Apply(Text.Put("busy", ""));
        }

        Apply(Text.Put("quiet", "1"));

        var read = _store.ReadChanges(Text.Range("q", "r"), from: 2, revisionsMax: 10, withPrevious: false);
        Assert.Equal((1, _store.CurrentRevision + 1), (read?.Changes.Count, read?.Next));
    }

    [Fact]
    public void A_history_of_large_values_is_read_in_batches()
    {
        for (var i = 0; i < 10; i++)
        {
            _store.Apply(Text.Put("a", new string('x', 1 << 20)));
        }

        var read = _store.ReadChanges(Text.Range("a"), from: 2, revisionsMax: 1000, withPrevious: false);
        Assert.Equal((8, 10), (read?.Changes.Count, read?.Next));
    }

    [Fact]
    public void Each_alarm_rejects_its_kinds_of_requests_until_it_is_disarmed()
    {
        var (full, corrupt) = (new Alarm(Member: 1, AlarmKind.NoSpace), new Alarm(Member: 0, AlarmKind.Corrupt));
        Apply(Text.Put("a", "1"));

        _store.ActivateAlarm(full);
        Assert.Equal("NoSpace", Apply(Text.Put("a", "2")));
        Assert.Equal("NoSpace", Apply(new TxnRequest(Compares: [], Success: [], [Text.Put("a", "2")])));
        Assert.Equal("NoSpace", Text.Of(_store.Grant(id: 7, ttlSeconds: 60)));
        Assert.Equal("deleted 3 1 [a=1 (2 2 v1)]", Apply(Text.Delete("a")));
        Assert.Equal("done 3", Text.Of(_store.Compact(revision: 2)));

        _store.ActivateAlarm(corrupt);
        Assert.Equal("Corrupt", Apply(Text.Delete("a")));
        Assert.Equal("Corrupt", Text.Of(_store.Compact(revision: 3)));

        Assert.True(_store.DeactivateAlarm(corrupt));
        Assert.True(_store.DeactivateAlarm(full));
        Assert.False(_store.DeactivateAlarm(full));
        Assert.Equal("put 4 []", Apply(Text.Put("a", "2")));
    }

    [Fact]
    public void An_empty_store_has_the_hash_of_an_empty_etcd() =>
        Assert.Equal(1084519789u, _store.Hash(revision: 0, out _)?.Hash);

    [Fact]
    public void Compaction_frees_memory_and_earlier_read_results_stay_valid()
    {
        const int Keys = 500;
        for (var i = 0; i < 40 * Keys; i++)
        {
            Apply(Text.Put($"k{i % Keys:D3}", new string('v', 200)));
        }

        for (var i = 0; i < Keys; i += 2)
        {
            Apply(Text.Delete($"k{i:D3}"));
        }

        var before = _store.Hash(revision: 0, out _)?.Hash;
        var words = CountWords();
        var held = (V3Result.Found)_store.Range(new RangeRequest(Text.Range("k001")) { Revision = Keys });
        _store.Compact(_store.CurrentRevision);
        while (_store.ContinueCompaction())
        {
        }

        Assert.InRange(CountWords(), 1, words / 10);
        Assert.Equal(Keys / 2, ((V3Result.Found)_store.Range(new RangeRequest(Text.Range("k", "l")))).Count);
        Assert.Equal("k001", Text.Of(Assert.Single(held.Keys).Key));
        Assert.NotEqual(before, _store.Hash(revision: 0, out _)?.Hash);
    }

    [Fact]
    public void Compacted_records_leave_the_size_even_if_most_of_their_block_remains()
    {
        const int Keys = 5_000;
        for (var i = 0; i < Keys; i++)
        {
            Apply(Text.Put($"k{i:D4}", new string('v', 400)));
        }

        var full = _store.ReadSize().Bytes;
        for (var i = 0; i < Keys; i += 4)
        {
            Apply(Text.Delete($"k{i:D4}"));
        }

        Assert.InRange(_store.ReadSize().Bytes, full, full * 11 / 10); // All revisions are still readable.
        _store.Compact(_store.CurrentRevision);
        while (_store.ContinueCompaction())
        {
        }

        Assert.InRange(_store.ReadSize().Bytes, full * 7 / 10, full * 8 / 10);
    }

    /// <summary>
    /// Each compaction, whether in the middle of a block or at the newest revision, removes the values that were superseded at that
    /// revision.
    /// </summary>
    [Theory]
    [InlineData(1)]
    [InlineData(1_500)]
    public void A_compaction_reports_how_many_changes_it_removes(int valueBytes)
    {
        const int Keys = 100;
        for (var i = 0; i < 10 * Keys; i++)
        {
            Apply(Text.Put($"k{i % Keys:D2}", new string('v', valueBytes))); // At revision i + 2.
        }

        Assert.Equal(0, Compact(Keys + 1));
        Assert.Equal(250, Compact(Keys + 251));
        Assert.Equal(650, Compact(_store.CurrentRevision));
        Apply(Text.Delete("k", "l"));
        Apply(Text.Put("k00", "1"));
        Assert.Equal(2 * Keys, Compact(_store.CurrentRevision)); // The values and their tombstones.

        long Compact(long revision)
        {
            var compacted = Assert.IsType<V3Result.Compacted>(_store.Compact(revision));
            while (_store.ContinueCompaction())
            {
            }

            return compacted.Changes;
        }
    }

    private int CountWords()
    {
        var blocks = _store.Data.Log.Blocks;
        return Enumerable.Range(0, blocks.Count).Sum(position => blocks[position].UsedWords);
    }

    private string Apply(MvccRequest request) => Text.Of(_store.Apply(request));
}
