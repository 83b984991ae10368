using Netcd.Mvcc.Persistence;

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

        Assert.InRange(_store.ReadSize().MemoryBytes, before * 8 / 10, before + (256 * 1024)); // One block may be new.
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
