using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Requests;
using Netcd.Wire.Buckets;

namespace Netcd.Mvcc.Tests;

public sealed class StoreSizeTests
{
    private readonly MvccStore _store = new();

    [Fact]
    public void An_empty_store_is_as_large_as_that_of_etcd() => Assert.Equal(20_480, _store.ReadSize().Bytes);

    [Fact]
    public void A_revoked_lease_returns_what_it_took()
    {
        var empty = _store.ReadSize();
        _store.Grant(1, ttlSeconds: 10);
        Assert.Equal(empty.Bytes + 64, _store.ReadSize().Bytes);

        _store.Revoke(1);
        Assert.Equal(empty, _store.ReadSize());
    }

    [Fact]
    public void Deleting_long_keys_needs_no_more_memory_than_was_counted()
    {
        PutLongKeys();
        var before = _store.ReadSize().MemoryBytes;

        _store.Apply(Text.Delete("0", "9"));

        Assert.InRange(_store.ReadSize().MemoryBytes, before * 8 / 10, before + (128 * 1024)); // One block may be new.
    }

    [Fact]
    public void Tombstones_of_the_compacted_revision_do_not_count_and_the_next_compaction_frees_them()
    {
        PutLongKeys();
        _store.Apply(Text.Delete("0", "9"));

        CompactAll();
        Assert.Equal(MvccSize.EmptyBytes, _store.ReadSize().Bytes);
        Assert.Equal(MvccSize.EmptyBytes, Reload().ReadSize().Bytes);

        _store.Apply(Text.Put("k", "v"));
        CompactAll();
        Assert.InRange(_store.ReadSize().MemoryBytes, 1, 600_000);
    }

    [Theory]
    [InlineData(1_000, 1_000)]
    [InlineData(100_000, 100_000)]
    [InlineData(135_000, 135_000)]
    [InlineData(70_000, 200_000)]
    [InlineData(10, 300_000)]
    public void Values_of_any_size_keep_every_version_and_are_no_part_of_the_index(int evenBytes, int oddBytes)
    {
        var puts = 20_000_000 / (evenBytes + oddBytes);
        for (var i = 0; i < puts; i++)
        {
            _store.Apply(Text.Put($"k{i % 3}", ValueOf(i)));
        }

        Assert.InRange(_store.ReadSize().MemoryBytes, 1, (200L * puts) + 300_000);
        _store.Compact(puts / 2);
        while (_store.ContinueCompaction())
        {
        }

        for (var i = puts / 2; i < puts; i++)
        {
            var found = (V3Result.Found)_store.Range(new RangeRequest(Text.Range($"k{i % 3}")) { Revision = i + 2 });
            Assert.Equal(ValueOf(i), Text.Of(found.Keys[0].ReadFields().Value));
        }

        string ValueOf(int i) => new((char)('a' + (i % 26)), i % 2 == 0 ? evenBytes : oddBytes);
    }

    [Fact]
    public void A_compaction_frees_exactly_the_revisions_that_it_discards()
    {
        var random = new Random(1);
        for (var round = 0; round < 30; round++)
        {
            for (var i = random.Next(2000); i >= 0; i--)
            {
                var key = $"k{random.Next(300)}";
                _store.Apply(random.Next(5) == 0 ? Text.Delete(key) : Text.Put(key, new string('v', random.Next(500))));
            }

            _store.Compact(random.NextInt64(Math.Max(_store.CompactedRevision, 1), _store.CurrentRevision + 1));
            while (_store.ContinueCompaction() && round % 3 > 0)
            {
            }

            var (bytes, compacted) = (MvccSize.EmptyBytes, _store.CompactedRevision);
            _store.Freeze().Read(MvccBuckets.Keys, (key, value) =>
                bytes += RevisionKey.Read(key) is { IsTombstone: true } change && change.Main == compacted ? 0 : 33 + value.Length);
            Assert.Equal((bytes, bytes), (_store.ReadSize().Bytes, Reload().ReadSize().Bytes));
        }
    }

    private void PutLongKeys()
    {
        for (var i = 0; i < 2000; i++)
        {
            _store.Apply(Text.Put($"{i:D4}{new string('k', 1000)}", ""));
        }
    }

    private void CompactAll()
    {
        _store.Compact(_store.CurrentRevision);
        while (_store.ContinueCompaction())
        {
        }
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
