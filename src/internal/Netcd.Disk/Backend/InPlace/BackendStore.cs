using System.Text;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.Indexing;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Files;
using Netcd.Wire;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Backend.InPlace;

/// <summary>The open <c>db</c> of a member. It is updated in place, copy-on-write as bbolt does, and is whole at every moment.</summary>
/// <remarks>
/// One thread commits at a time. Any thread reads values without a lock: a page is reused only after the tree that leads to it was
/// replaced, so a reader whose checksum fails tries again with the new tree.
/// </remarks>
public sealed class BackendStore : IDisposable
{
    /// <summary>What a commit reads for a compaction or to shrink the file, unless it is given a lower limit.</summary>
    private const long StepBytesMin = 8 << 20;

    /// <summary>A step grows to one part in this many of the file, so that a pass takes seconds at any size.</summary>
    private const int StepsPerFile = 512;

    /// <summary>Freeing more at once stalls the WAL's fsync.</summary>
    private const long TruncatedBytesMax = 4 << 20;
    private const int TruncatedSteps = 4;

    /// <summary>The file is shrunk once it has more free pages than these and one in <see cref="FreeShare"/> of the used ones.</summary>
    private const int FreePagesMin = 64;
    private const int FreeShare = 8;

    /// <summary>Asking the page cache takes several system calls, so one in this many reads does.</summary>
    private const int ReadsPerSample = 32;

    private readonly IFile _file;
    private readonly PageAllocator _allocator;
    private readonly bool _hadV3Data;
    private readonly Lock _gate = new();
    private volatile Committed _current;
    private volatile bool _isClosed;
    private Dictionary<byte[], BoltPointer> _nodes = ReusedNodes.Empty();
    private List<(long First, int Pages)> _otherPages;
    private bool _isMetaDurable;
    private long _progress;
    private long _listMisses;
    private long _blockingReads;

    /// <summary>Reads a file of netcd or etcd, and changes nothing before the first commit.</summary>
    /// <inheritdoc cref="BackendScan(IFile, IEnumerable{string}, BucketVisitor, IndexLookup, Func{NodePlace, StoredLeaf?})"/>
    internal BackendStore(
        IFile file, IEnumerable<string> buckets, BucketVisitor visit, IndexLookup? index, Func<NodePlace, StoredLeaf?>? takeArrived = null)
    {
        var scan = new BackendScan(file, buckets, visit, index, takeArrived);
        var keys = scan.Keys;
        _file = file;
        _allocator = scan.Allocator;
        _otherPages = scan.OtherPages;
        _hadV3Data = scan.Summary.HasV3Data;
        _current = new Committed(
            scan.Meta, keys, scan.Summary.Index ?? 0, keys.LastMain, scan.Summary.FinishedCompaction, _allocator.UsedPages, file.Length);
    }

    /// <summary>The last entry that the file includes.</summary>
    public ulong Index => _current.Index;

    /// <summary>The last compaction whose discarded revisions are all removed; -1 for none.</summary>
    public long CompactedRevision => _current.Compacted;

    /// <summary>The size of all pages, used or free: etcd's <c>dbSize</c>.</summary>
    public long Bytes => _current.Bytes;

    /// <summary>The size of the used pages: etcd's <c>dbSizeInUse</c>.</summary>
    public long UsedBytes => _current.UsedBytes;

    /// <summary>Rises for as long as the disk responds to a commit.</summary>
    public long Progress => Volatile.Read(ref _progress);

    /// <summary>The values that lists have not found in the page cache.</summary>
    public long ListMisses => Volatile.Read(ref _listMisses);

    /// <summary>The memory that it uses to find the values.</summary>
    public long MemoryBytes => _current.Keys.MemoryBytes;

    /// <summary>Whether each parent vouches for its children. After an etcd or 0.2.0, the first commit sees to that.</summary>
    public bool HasSums => _current.Meta.HasSums;

    /// <summary>Whether netcd made the last commit.</summary>
    public bool IsFromNetcd => _current.Meta.IsSigned;

    /// <summary>By how much new revisions have grown the used pages since the file was opened.</summary>
    public long AppendedBytes => _current.AppendedBytes;

    /// <summary>The size of the nodes that commits have written since the file was opened.</summary>
    public long WrittenBytes => _current.WrittenBytes;

    /// <summary>The free space that shrinking leaves in the file, because writes will fill it soon. Any thread.</summary>
    public long SpareBytes
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    /// <summary>Whether more commits would shrink the file, if it had no <see cref="SpareBytes"/>.</summary>
    public bool IsOversized => _current.IsOversized(sparePages: 0);

    /// <summary>Whether a commit with <see cref="BackendCommit.MayShrink"/> has work.</summary>
    public bool NeedsShrinking => _current.IsOversized(SparePages) || !_current.Keys.HasChecksums || (_hadV3Data && !_current.Meta.HasSums);

    /// <summary>Called on the thread of a read or a commit that meets a damaged value.</summary>
    internal Action<Damage>? OnDamage { get; set; }

    /// <summary>Called after that, for a read.</summary>
    internal CopyReader? ReadCopy { get; set; }

    /// <summary>The last commit. Its pages are whole until the next one has ended.</summary>
    internal BoltMeta Meta => _current.Meta;

    /// <summary>The newest main revision that was committed.</summary>
    internal long LastMain => _current.LastMain;

    internal KeyTree Keys => _current.Keys;

    internal bool HasKeys => _current.Keys.Groups.Length > 0;

    internal string Path
    {
        get => _file.Path;
        set => _file.Path = value;
    }

    private long SparePages => SpareBytes / _current.Meta.PageBytes;

    /// <summary>Reads the value of a revision, and verifies it. Any thread.</summary>
    /// <param name="id">The revision.</param>
    /// <param name="value">The destination, which has the value's length.</param>
    /// <param name="mayBlock">Whether to wait for the disk.</param>
    /// <exception cref="IOException">The value is damaged or cannot be read, and there is no copy.</exception>
    public ValueRead Read(RevisionId id, Span<byte> value, bool mayBlock)
    {
        try
        {
            var reader = ReadAhead.OfThisThread;
            while (!_isClosed)
            {
                var keys = _current.Keys;
                if (!keys.TryFind(id, ref reader.Position, out var stored, out var offset))
                {
                    break;
                }

                var isRead = reader.TryRead(_file, keys.Id, offset, value, mayBlock);
                if (!isRead && !mayBlock)
                {
                    return ValueRead.WouldBlock;
                }

                if (isRead && Crc32C.Update(0, value) == stored.Crc)
                {
                    return ValueRead.Done;
                }

                if (keys == _current.Keys)
                {
                    throw BackendChecksums.Mismatch(_file, offset, offset + stored.Bytes);
                }
            }
        }
        catch (ObjectDisposedException)
        {
            // It was closed during the read.
        }
        catch (IOException failure) when (Damage.Of(failure) is { } damage)
        {
            OnDamage?.Invoke(damage with { Revisions = (id, id) });
            if (DescribeValue(id) is { } wanted && ReadCopy?.Invoke(wanted, value, mayBlock) is { } read)
            {
                return read;
            }

            throw;
        }

        return ValueRead.Gone;
    }

    /// <summary>Reads a part of a value. The caller must verify it, since its page may be damaged or reused. Any thread.</summary>
    /// <returns>False if it would have to wait, or fails. <see cref="Read"/> reports why.</returns>
    public bool TryReadUnverified(RevisionId id, int start, Span<byte> part, bool mayBlock)
    {
        KeyTree.Position position = default;
        try
        {
            return _current.Keys.TryFind(id, ref position, out _, out var offset)
                && (mayBlock ? _file.Read(offset + start, part) == part.Length : _file.TryReadCached(offset + start, part));
        }
        catch (Exception failure) when (failure is IOException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Counts a value that a list could not read without blocking, unless it is in the page cache all the same.</summary>
    public void CountListMiss(RevisionId id)
    {
        KeyTree.Position position = default;
        try
        {
            if (Interlocked.Increment(ref _blockingReads) % ReadsPerSample == 0
                && _current.Keys.TryFind(id, ref position, out var stored, out var offset)
                && !(_file.IsCached(offset) && _file.IsCached(offset + stored.Bytes - 1)))
            {
                Interlocked.Add(ref _listMisses, ReadsPerSample);
            }
        }
        catch (ObjectDisposedException)
        {
            // The read that follows reports it.
        }
    }

    public void ForgetListMisses() => Volatile.Write(ref _listMisses, 0);

    /// <inheritdoc cref="OrderedRead.Run"/>
    public IEnumerable<long> ReadInOrder() => OrderedRead.Run(_file, _current.Keys);

    /// <summary>Extends a CRC-32C by the value of a revision, without reading it. Returns false if the file lacks it. Any thread.</summary>
    public bool TryExtendCrc(RevisionId id, ref uint crc)
    {
        var isFound = _current.Keys.TryFind(id, ref ReadAhead.OfThisThread.Position, out var stored, out _);
        crc = isFound ? Crc32C.Combine(crc, stored.Crc, stored.Bytes) : crc;
        return isFound;
    }

    /// <summary>Repairs a damaged leaf of the keys in place. Durable on return. Any thread.</summary>
    /// <param name="damage">What a read, a commit or the scrub has found.</param>
    /// <param name="copies">Values from other members. One that has the wrong checksum is ignored.</param>
    /// <param name="keep">Gets the offset and the old bytes of the leaf, before they are overwritten.</param>
    /// <returns>The values that it needs first, or none if it is done. Null if the damage cannot be repaired in this way.</returns>
    public IReadOnlyList<RevisionId>? RepairInPlace(
        Damage damage, IReadOnlyDictionary<RevisionId, byte[]> copies, Action<long, byte[]> keep)
    {
        using var scope = _gate.EnterScope();
        var missing = _isClosed ? null : new LeafRepair(_file, _current.Keys, _current.Meta.PageBytes).RepairInPlace(damage, copies, keep);
        if (missing is [])
        {
            _current = _current with { Keys = new KeyTree(_current.Keys.Groups) }; // Readers drop what they have read ahead.
        }

        return missing;
    }

    /// <summary>Brings the file to a later state, atomically. Durable on return.</summary>
    /// <exception cref="IOException">The file has this state or the last. Another commit may follow.</exception>
    public void Commit(BackendCommit commit)
    {
        using var scope = _gate.EnterScope();
        if (_isClosed)
        {
            throw new IOException($"{Path} is closed.");
        }

        Invariant.Holds(commit.Index >= _current.Index);
        MakeMetaDurable();
        using var batch = new PageBatch(_file, _allocator, _current.Meta.PageBytes) { OnProgress = CountProgress };
        var sparePages = SparePages;
        var stepBytes = Math.Min(Math.Max(_current.StepBytes, commit.StepBytesMin), commit.StepBytesMax);
        var isDone = false;
        try
        {
            Write(commit, batch, stepBytes, sparePages);
            isDone = true;
        }
        catch (IOException failure) when (Damage.Of(failure) is { } damage)
        {
            OnDamage?.Invoke(damage);
            throw;
        }
        finally
        {
            if (!isDone)
            {
                batch.RollBack();
            }
        }

        var length = _current.FileBytes - (TruncatedSteps * stepBytes);
        while (commit.MayShrink && _current.HasTail(sparePages) && _current.FileBytes > length)
        {
            Truncate(Math.Max(_current.NeededBytes(sparePages), _current.FileBytes - TruncatedBytesMax));
        }
    }

    /// <summary>Lets the next commit have any index, since the file goes to a new log.</summary>
    internal void ForgetIndex() => _current = _current with { Index = 0 };

    /// <summary>Removes all that earlier commits have left in the file. Nobody else may use it.</summary>
    internal void WipeFreePages()
    {
        var (pageBytes, zeros) = (_current.Meta.PageBytes, new byte[256 * 1024]);
        foreach (var (first, end) in _allocator.ListFreeRuns())
        {
            for (var offset = first * pageBytes; offset < end * pageBytes; offset += zeros.Length)
            {
                _file.Write(offset, zeros.AsSpan(0, (int)Math.Min(zeros.Length, (end * pageBytes) - offset)));
            }
        }

        Truncate(_current.Bytes);
        _isMetaDurable = false;
        MakeMetaDurable(); // The other meta page leads to wiped pages.
    }

    /// <summary>Runs a function while no commit does.</summary>
    internal T BetweenCommits<T>(Func<T> read)
    {
        using var scope = _gate.EnterScope();
        return read();
    }

    /// <summary>Closes the file, after the commit that may be running.</summary>
    public void Dispose()
    {
        using var scope = _gate.EnterScope();
        _isClosed = true;
        _file.Dispose();
    }

    private DamagedValue? DescribeValue(RevisionId id)
    {
        var keys = _current.Keys;
        return keys.TryFind(id, ref ReadAhead.OfThisThread.Position, out var stored, out _) && keys.FindLeaf(id) is { } leaf
            ? new DamagedValue(id, stored.Crc, (leaf.Values[0].Id, leaf.Last))
            : null;
    }

    private void Write(BackendCommit commit, PageBatch batch, long stepBytes, long sparePages)
    {
        var last = _current;
        var editor = new KeyTreeEditor(last.Keys, batch, ReportMoved);
        var readKeys = commit.Buckets.FirstOrDefault(static bucket => bucket.Name == BackendSchema.KeyBucket)?.ReadAfter;
        editor.Append(visit => readKeys?.Invoke(last.LastMain, visit));
        var appendedBytes = Math.Max(batch.WrittenBytes - batch.FreedBytes, 0);
        var pageLimit = commit.MayShrink && last.IsSparse(sparePages)
            ? last.UsedPages + sparePages + (last.UsedPages / FreeShare / 4)
            : long.MaxValue;
        var next = TakeStep(commit, last, editor, pageLimit, stepBytes + batch.WrittenBytes);
        var keys = editor.Finish();

        var nodes = new ReusedNodes(batch, _nodes, pageLimit);
        var buckets = BackendCheckpoint.BucketsOf(commit.Index, commit.Cluster, commit.Buckets);
        var root = BackendBuilder.WriteBuckets(
            BackendBuilder.WithRequiredBuckets([.. buckets.Select(bucket => WithCompaction(bucket, next.Compacted))], commit.Index),
            nodes,
            hasChecksums: true,
            tree => AddKeys(keys, tree, batch.PageBytes));
        nodes.FreeUnused();
        _otherPages.ForEach(pages => batch.Free(pages.First, pages.Pages));

        var meta = new BoltMeta(batch.PageBytes, root.Page, batch.Finish(), last.Meta.Transaction + 1)
        {
            IsSigned = true,
            HasSums = true,
            RootSum = root.Sum,
        };
        WriteMeta(meta);

        _nodes = nodes.Nodes;
        _otherPages = nodes.Duplicates;
        next = next with
        {
            Meta = meta,
            Keys = keys,
            Index = commit.Index,
            LastMain = Math.Max(last.LastMain, keys.LastMain),
            UsedPages = _allocator.UsedPages,
            FileBytes = Math.Max(last.FileBytes, batch.EndOffset),
            AppendedBytes = last.AppendedBytes + appendedBytes,
            WrittenBytes = last.WrittenBytes + batch.WrittenBytes,
        };
        var isStuck = pageLimit < long.MaxValue && commit.Compaction is null && next.ShrinkFrom == default && !next.HasMoved;
        var stuckPages = isStuck ? Math.Max(next.FreePages - sparePages, 0) : Math.Min(next.StuckPages, next.FreePages);
        _current = next with { StuckPages = stuckPages };
    }

    private void ReportMoved(StoredValue value, long offset)
    {
        var damage = BackendChecksums.Mismatch(_file, offset, offset + value.Bytes).Damage!; // A mismatch is damage.
        OnDamage?.Invoke(damage with { Revisions = (value.Id, value.Id) });
    }

    /// <summary>Takes one step in the compaction, or else in shrinking. Returns the state with the place of the next step.</summary>
    private static Committed TakeStep(BackendCommit commit, Committed last, KeyTreeEditor editor, long pageLimit, long bytesMax)
    {
        if (commit.Compaction is { } compaction)
        {
            var next = editor.Compact(compaction, last.CompactFrom, bytesMax);
            var compacted = next is null ? compaction.Revision : last.Compacted;
            return last with { CompactFrom = next ?? default, Compacted = compacted, ShrinkFrom = default, StuckPages = 0 };
        }

        if (pageLimit == long.MaxValue && (!commit.MayShrink || last.Keys.HasChecksums))
        {
            return last with { ShrinkFrom = default };
        }

        // Adding checksums rewrites a whole file and is not urgent, so it takes smaller steps.
        var from = editor.Shrink(pageLimit, last.ShrinkFrom, pageLimit == long.MaxValue ? Math.Min(bytesMax, StepBytesMin / 4) : bytesMax);
        return last with { ShrinkFrom = from ?? default, HasMoved = editor.HasMoved || (last.HasMoved && last.ShrinkFrom != default) };
    }

    private static void AddKeys(KeyTree keys, BoltTreeBuilder tree, int pageBytes)
    {
        Span<byte> key = stackalloc byte[RevisionKey.BytesMax];
        foreach (var group in keys.Groups)
        {
            tree.AddChild(group.First.WriteKey(key), group.Branch ?? group.LeafAt(0).PointerIn(pageBytes));
        }
    }

    /// <summary>Says how far the file is compacted. etcd resumes a compaction that is scheduled but not finished.</summary>
    private static BucketSource WithCompaction(BucketSource bucket, long finished) => bucket.Name != BackendSchema.MetaBucket
        ? bucket
        : new(bucket.Name, visit =>
        {
            bucket.Read((key, value) =>
            {
                if (!BackendSchema.IsKey(key, BackendSchema.FinishedCompactionKey))
                {
                    visit(key, value);
                }
            });
            if (finished >= 0)
            {
                visit(
                    Encoding.ASCII.GetBytes(BackendSchema.FinishedCompactionKey),
                    new RevisionId(finished, Sub: 0).WriteTo(new byte[RevisionKey.BytesMax], isTombstone: false));
            }
        });

    /// <summary>
    /// Repeats the last commit's meta page before any page is reused. After a crash or a failed write, the disk may have another one. In
    /// a new file this also ends the validity of the <see cref="BackendChecksums"/>, whose place new pages take.
    /// </summary>
    private void MakeMetaDurable()
    {
        if (!_isMetaDurable)
        {
            var meta = _current.Meta with { Transaction = _current.Meta.Transaction + 1 };
            _file.Sync();
            WriteMeta(meta);
            _current = _current with { Meta = meta };
        }
    }

    private void WriteMeta(BoltMeta meta)
    {
        _isMetaDurable = false;
        _file.Write(meta.Offset, meta.Encode());
        _file.Sync();
        _isMetaDurable = true;
        CountProgress();
    }

    private void CountProgress() => Interlocked.Increment(ref _progress);

    private void Truncate(long length)
    {
        _file.SetLength(length);
        _current = _current with { FileBytes = length };
        _file.Sync(); // Otherwise the journal would batch the steps together again.
        CountProgress();
    }

    /// <summary>The state after a commit, with the progress of the passes that take many.</summary>
    private sealed record Committed(BoltMeta Meta, KeyTree Keys, ulong Index, long LastMain, long Compacted, long UsedPages, long FileBytes)
    {
        public RevisionId CompactFrom { get; init; }

        public RevisionId ShrinkFrom { get; init; }

        /// <summary>Whether the last pass of shrinking has moved a leaf.</summary>
        public bool HasMoved { get; init; }

        /// <summary>The free pages that a pass could not fill, because they lie in small runs.</summary>
        public long StuckPages { get; init; }

        public long AppendedBytes { get; init; }

        public long WrittenBytes { get; init; }

        public long Bytes => (long)Meta.Pages * Meta.PageBytes;

        public long UsedBytes => UsedPages * Meta.PageBytes;

        public long StepBytes => Math.Max(StepBytesMin, FileBytes / StepsPerFile);

        public long FreePages => (long)Meta.Pages - UsedPages;

        public bool IsOversized(long sparePages) => IsSparse(sparePages) || HasTail(sparePages);

        /// <summary>Whether a pass to shrink the file is due, or under way.</summary>
        public bool IsSparse(long sparePages) =>
            FreePages > sparePages + StuckPages + FreePagesMin + (UsedPages / FreeShare / (ShrinkFrom == default ? 1 : 4));

        public bool HasTail(long sparePages) => FileBytes - NeededBytes(sparePages) > (long)FreePagesMin * Meta.PageBytes;

        public long NeededBytes(long sparePages) => Math.Max(Bytes, (UsedPages + sparePages) * Meta.PageBytes);
    }
}
