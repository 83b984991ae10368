using System.Buffers.Binary;
using System.Collections.Immutable;
using Netcd.Disk.Backend;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.TestKit.Files;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Tests.Backend.InPlace;

/// <summary>Drives a <see cref="BackendStore"/> as a member does, and knows what its file must hold.</summary>
internal sealed class ModelBackend : IDisposable
{
    public const string Path = "/db";

    private readonly Random _random;
    private readonly List<ModelState> _states = [new([], Dead: [], Compacted: -1, Leases: [])]; // By index.
    private long _main = 1;

    public ModelBackend(int seed)
    {
        _random = new Random(seed);
        Disk.WriteAll(Path, BackendBuilder.Build([], consistentIndex: 0));
        Store = Open(Disk);
    }

    public MemoryFileSystem Disk { get; private set; } = new();

    public BackendStore Store { get; private set; }

    public ModelState State { get; private set; } = new([], Dead: [], Compacted: -1, Leases: []);

    public long StepBytesMax { get; set; } = long.MaxValue;

    public static BackendStore Open(MemoryFileSystem disk) =>
        new(disk.Open(Path, FileOpenMode.Edit), [], static (_, _, _) => { }, index: null);

    public void Append(int revisions, Func<Random, int> valueBytes)
    {
        var records = State.Records.ToBuilder();
        for (var (count, sub) = (0, 0); count < revisions; count++)
        {
            (_main, sub) = count > 0 && _random.Next(4) == 0 ? (_main, sub + 1) : (_main + 1, 0);
            var value = new byte[valueBytes(_random)];
            _random.NextBytes(value);
            records.Add(new ModelRecord(new RevisionId(_main, sub), IsTombstone: _random.Next(10) == 0, value));
        }

        State = State with { Records = records.ToImmutable() };
    }

    /// <summary>Discards a share of the records before the last revision.</summary>
    public void Compact(double share) => State = State with
    {
        Dead = State.Dead.Union(
            State.Records.Select(static record => record.Id).Where(id => id.Main < _main && _random.NextDouble() < share)),
        Compacted = _main,
    };

    public void Grant(int leases) =>
        State = State with { Leases = State.Leases.Union(Enumerable.Range(0, leases).Select(_ => _random.NextInt64())) };

    public void Commit()
    {
        var state = State;
        _states.Add(state);
        BucketSource[] buckets =
        [
            new("key", static _ => { })
            {
                ReadAfter = (after, take) => state.Records.FindAll(record => record.Id.Main > after).ForEach(r => take(r.Key, r.Value)),
            },
            new("lease", take => state.Leases.ToList().ForEach(lease => take(KeyOf(lease), KeyOf(lease)))),
            new("meta", static _ => { }),
        ];
        Store.Commit(new BackendCommit((ulong)_states.Count - 1, BackendMembership.Empty, buckets)
        {
            Compaction = state.Compacted <= Store.CompactedRevision ? null : new KeyCompaction(
                state.Compacted, from => state.Live.Select(static record => record.Id).Where(id => id.Main >= from)),
            MayShrink = true,
            StepBytesMax = StepBytesMax,
        });
    }

    /// <summary>Commits until nothing is left to do.</summary>
    /// <returns>The number of commits.</returns>
    public int Settle()
    {
        var commits = 0;
        for (; commits == 0 || Store.NeedsShrinking || Store.CompactedRevision < State.Compacted; commits++)
        {
            Assert.True(commits < 100, "the upkeep does not end");
            Commit();
        }

        return commits;
    }

    public void Restart(MemoryFileSystem disk)
    {
        Store.Dispose();
        (Disk, Store) = (disk, Open(disk));
    }

    /// <summary>Checks the file against the state at its index, through the store and as another program would read it.</summary>
    public void Check()
    {
        var state = _states[(int)Store.Index];
        using var file = Disk.Open(Path, FileOpenMode.Read);
        var (reader, found, leases) = (new BoltReader(file), new List<byte[]>(), new List<long>());
        reader.ReadPairs("key", (key, value) => found.Add([.. key, .. value]));
        reader.ReadPairs("lease", (key, _) => leases.Add(BinaryPrimitives.ReadInt64BigEndian(key)));
        Assert.Equal(state.Leases.ToList(), leases);
        var next = 0;
        foreach (var record in state.Records)
        {
            var value = new byte[record.Value.Length];
            var isStored = next < found.Count && found[next].AsSpan().SequenceEqual([.. record.Key, .. record.Value]);
            next += isStored ? 1 : 0;
            Assert.True(state.Dead.Contains(record.Id) ? !isStored || Store.CompactedRevision < state.Compacted : isStored, $"{record.Id}");
            Assert.Equal(isStored ? ValueRead.Done : ValueRead.Gone, Store.Read(record.Id, value, mayBlock: true));
            Assert.True(!isStored || value.AsSpan().SequenceEqual(record.Value));
        }

        Assert.Equal(found.Count, next);
        CheckTree(Disk.ReadAll(Path), reader, reader.FindBucket("key")!.Value.Offset);
    }

    public void Dispose() => Store.Dispose();

    private static byte[] KeyOf(long lease)
    {
        var key = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(key, lease);
        return key;
    }

    /// <summary>Checks what bbolt relies on: two children in each branch, of one height, and under their first key.</summary>
    private static (byte[] FirstKey, int Height) CheckTree(byte[] file, BoltReader reader, long offset)
    {
        Assert.InRange(offset, 0, reader.EndOffset - 1);
        var node = file.AsSpan((int)offset);
        var (isLeaf, count) = (node[8] == BoltLayout.LeafFlag, BinaryPrimitives.ReadUInt16LittleEndian(node[10..]));
        var heights = new HashSet<int>();
        for (var i = 0; !isLeaf && i < count; i++)
        {
            var page = BinaryPrimitives.ReadUInt64LittleEndian(node[(BoltLayout.StartOf(i) + 8)..]);
            var child = CheckTree(file, reader, reader.Offset(page));
            Assert.Equal(KeyAt(node, i, isLeaf), child.FirstKey);
            heights.Add(child.Height);
        }

        Assert.True(isLeaf || count >= 2);
        return (count == 0 ? [] : KeyAt(node, 0, isLeaf), isLeaf ? 0 : Assert.Single(heights) + 1);
    }

    private static byte[] KeyAt(ReadOnlySpan<byte> node, int index, bool isLeaf)
    {
        var element = node[BoltLayout.StartOf(index)..];
        var fields = element[(isLeaf ? 4 : 0)..];
        return element.Slice(BinaryPrimitives.ReadInt32LittleEndian(fields), BinaryPrimitives.ReadInt32LittleEndian(fields[4..])).ToArray();
    }

    internal sealed record ModelRecord(RevisionId Id, bool IsTombstone, byte[] Value)
    {
        public byte[] Key => Id.WriteTo(new byte[RevisionKey.BytesMax], IsTombstone).ToArray();
    }

    internal sealed record ModelState(
        ImmutableList<ModelRecord> Records, ImmutableHashSet<RevisionId> Dead, long Compacted, ImmutableSortedSet<long> Leases)
    {
        public IEnumerable<ModelRecord> Live => Records.Where(record => !Dead.Contains(record.Id));
    }
}
