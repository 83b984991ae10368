using Netcd.Mvcc.Persistence;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Requests;
using Netcd.Mvcc.Values;

namespace Netcd.Mvcc.Tests;

/// <summary>What the driver does in one step does not grow with the store. Work is counted in steps and allocated bytes.</summary>
public sealed class BoundedStepTests
{
    private const int Keys = 100_000;

    private static readonly ValueReader Values = new();

    private readonly MvccStore _store = new();

    [Fact]
    public void A_sweep_that_finds_nothing_to_move_takes_many_steps()
    {
        Fill(lease: 0);
        var revision = _store.CurrentRevision;
        Fill(lease: 0);
        _store.Compact(revision);

        var steps = 0;
        while (_store.ContinueCompaction())
        {
            steps++;
        }

        Assert.InRange(steps, Keys / 5_000, Keys / 500);
    }

    [Fact]
    public void Replacing_a_block_does_not_copy_the_list()
    {
        var list = Enumerable.Range(0, 50_000).Aggregate(BlockList.Empty, static (blocks, id) => blocks.Append(Block(id)));
        var replacement = Block(id: 0);

        Assert.InRange(CountAllocatedBytes(() => list.Replace(position: 25_000, count: 2, replacement)), 0, list.Count);
    }

    [Fact]
    public void Each_copy_of_a_block_list_keeps_its_blocks()
    {
        var random = new Random(1);
        var list = BlockList.Empty;
        List<RecordBlock> expected = [];
        List<(BlockList List, RecordBlock[] Blocks)> copies = [];
        for (var id = 0; id < 6_000; id++)
        {
            if (expected.Count == 0 || random.Next(10) > 0)
            {
                expected.Add(Block(id));
                list = list.Append(expected[^1]);
                continue;
            }

            copies.Add((list, [.. expected]));
            var position = random.Next(expected.Count);
            var count = Math.Min(1 + random.Next(random.Next(40) == 0 ? 400 : 3), expected.Count - position);
            var replacement = random.Next(2) == 0 ? Block(id) : null;
            list = list.Replace(position, count, replacement);
            expected.RemoveRange(position, count);
            expected.InsertRange(position, replacement is null ? [] : [replacement]);
        }

        foreach (var (copy, blocks) in copies)
        {
            Assert.True(Enumerable.Range(0, copy.Count).Select(at => copy[at]).SequenceEqual(blocks));
        }
    }

    [Fact]
    public void A_snapshot_copies_no_lease_and_sees_no_later_change()
    {
        for (var id = 1; id <= Keys; id++)
        {
            _store.Grant(id, ttlSeconds: 10);
        }

        Assert.InRange(CountAllocatedBytes(() => _store.Freeze()), 0, Keys / 10);
        var snapshot = _store.Freeze();
        var before = ReadLeases(snapshot);
        for (var id = 1; id <= Keys; id += 2)
        {
            _store.Revoke(id);
            _store.Checkpoint(id + 1, remainingTtlSeconds: id);
        }

        _store.Grant(Keys + 2, ttlSeconds: 10);
        _store.Checkpoint(Keys + 2, remainingTtlSeconds: Keys + 1);

        Assert.Equal(Keys, before.Count);
        Assert.True(before.SequenceEqual(ReadLeases(snapshot)));
        Assert.True(Enumerable.Range(1, (Keys / 2) + 1).Select(static half => (2L * half, (2L * half) - 1))
            .SequenceEqual(_store.Leases.List().Select(static lease => (lease.Id, lease.RemainingTtlSeconds))));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(7)]
    public void A_large_deletion_or_revocation_reports_its_progress_and_is_one_revision_that_holds_up_no_put(long lease)
    {
        _store.Grant(id: 7, ttlSeconds: 10);
        Fill(lease);
        var revision = _store.CurrentRevision;
        var unsavedBytes = _store.ReadSize().UnsavedBytes;
        List<long> visibleKeys = [];
        _store.OnLongWork = () => visibleKeys.Add(CountKeys());

        _ = lease == 0 ? _store.Apply(Text.Delete("k", "l")) : _store.Revoke(lease);

        Assert.InRange(visibleKeys.Count, Keys / 2_000, Keys / 500);
        Assert.All(visibleKeys, static count => Assert.Equal(Keys, count));
        Assert.Equal((0, revision + 1, unsavedBytes), (CountKeys(), _store.CurrentRevision, _store.ReadSize().UnsavedBytes));

        long CountKeys() => ((V3Result.Found)_store.Range(new RangeRequest(Text.Range("k", "l")) { Limit = 1 })).Count;
    }

    private static RecordBlock Block(int id) => new(id, words: 0, firstMain: id, Values);

    private static long CountAllocatedBytes(Action work)
    {
        work(); // The first call also compiles it.
        var before = GC.GetAllocatedBytesForCurrentThread();
        work();
        return GC.GetAllocatedBytesForCurrentThread() - before;
    }

    private static List<string> ReadLeases(MvccSnapshot snapshot)
    {
        List<string> leases = [];
        snapshot.Read(MvccBuckets.Leases, (_, value) => leases.Add(Text.Of(value)));
        return leases;
    }

    private void Fill(long lease)
    {
        for (var key = 0; key < Keys; key++)
        {
            _store.Apply(Text.Put($"k{key:D6}", "v", lease));
        }
    }
}
