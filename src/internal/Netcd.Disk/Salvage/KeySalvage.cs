using System.Text;
using Netcd.Disk.Backend.Bolt;
using Netcd.Disk.Backend.InPlace;
using Netcd.Disk.Backend.Schema;
using Netcd.Disk.Checking;
using Netcd.Wire;
using Netcd.Wire.Buckets;

namespace Netcd.Disk.Salvage;

/// <summary>The intact records of a damaged bucket <c>key</c>.</summary>
/// <remarks>
/// A revision never changes. So where the tree has a gap, any intact record of a revision in it is right, in whatever page it lies. Only
/// a compaction may have discarded it since.
/// </remarks>
internal sealed class KeySalvage
{
    /// <summary>Each costs a search of the whole log.</summary>
    private const int RepairedMax = 256;

    private static readonly Comparer<RevisionId> Order =
        Comparer<RevisionId>.Create(static (left, right) => (left.Main, left.Sub).CompareTo((right.Main, right.Sub)));

    private readonly BoltReader _reader;
    private readonly bool _hasRoot;
    private readonly List<BoltSubtree> _gaps = [];
    private readonly List<RevisionId> _gapStarts = [];
    private readonly SortedDictionary<RevisionId, Stray> _strays = new(Order);

    /// <param name="reader">The commit.</param>
    /// <param name="hasRoot">If false, the whole bucket is one gap.</param>
    /// <param name="log">Repairs damaged records.</param>
    public KeySalvage(BoltReader reader, bool hasRoot, LoggedPuts log)
    {
        _reader = reader;
        _hasRoot = hasRoot;
        Walk(static (_, _) => { }, _gaps.Add);
        _gapStarts.AddRange(_gaps.Select(static gap => BackendCheck.RangeOf(gap).First));
        foreach (var leaf in _gaps.Count > 0 ? PageSearch.FindLeaves(reader) : [])
        {
            AddStrays(leaf);
        }

        AddRepaired(log);
    }

    /// <summary>The newest revision that is saved; 0 for none. Known after <see cref="ListLosses"/>.</summary>
    public long LastSaved { get; private set; }

    /// <summary>The newest revision that is known to be dropped; 0 for none. Known after <see cref="ListLosses"/>.</summary>
    public long LastDropped { get; private set; }

    /// <summary>Whether later revisions than those may be lost. Known after <see cref="ListLosses"/>.</summary>
    public bool HasOpenEnd { get; private set; }

    /// <summary>Visits the intact records in order.</summary>
    public void Read(PairVisitor visit)
    {
        var leaf = new NodeReader(_reader);
        using var strays = _strays.GetEnumerator();
        var hasStray = strays.MoveNext();
        Walk(visit, gap =>
        {
            for (var last = BackendCheck.RangeOf(gap).Last; hasStray && !last.IsBefore(strays.Current.Key); hasStray = strays.MoveNext())
            {
                var (offset, element, _, repaired) = strays.Current.Value;
                if (repaired is var (revision, record))
                {
                    visit(revision, record);
                    continue;
                }

                if (leaf.Offset != offset
                    && !(leaf.TryParse(new NodePlace(offset, Sum: null, IsInline: false)) && leaf.IsIntactAt(element)))
                {
                    throw _reader.Malformed(offset, $"the page at byte {offset} reads differently each time");
                }

                visit(leaf.KeyAt(element), leaf.ValueAt(element));
            }
        });
    }

    /// <summary>Lists what is dropped, and what that means for each key that is known.</summary>
    /// <param name="compacted">The revision of the last compaction; -1 for none.</param>
    public List<SalvageLoss> ListLosses(long compacted)
    {
        var losses = new List<SalvageLoss>();
        var dropped = new List<(RevisionId Id, byte[]? Key)>();
        var savedByGap = _strays.Keys.CountBy(GapOf).ToDictionary();
        foreach (var (number, gap) in _gaps.Index())
        {
            var unsound = BackendCheck.FindDamaged(_reader, gap);
            dropped.AddRange(unsound.Where(record => !_strays.ContainsKey(record.Id)));
            if (unsound.Count == 0)
            {
                HasOpenEnd |= gap.NextKey is null;
                losses.Add(LossOf(gap, savedByGap.GetValueOrDefault(number)));
            }
        }

        LastDropped = dropped.Count > 0 ? dropped[^1].Id.Main : 0;
        var newest = FindNewest([.. dropped.Select(static record => record.Key).OfType<byte[]>()], compacted);
        losses.AddRange(dropped.Select(record => LossOf(record.Id, record.Key, newest)));
        losses.AddRange(
            from key in newest
            where key.Value is { IsTombstone: false } record && IsDoubtful(record.Id, compacted)
            let bytes = Encoding.Latin1.GetBytes(key.Key)
            select Loss($"the key {Damage.Quote(bytes)} is saved from a page that may be outdated: it may have been deleted", bytes));
        return losses;
    }

    private void Walk(PairVisitor visit, Action<BoltSubtree> onGap)
    {
        if (!_hasRoot)
        {
            onGap(new BoltSubtree(new NodePlace(Offset: 0, Sum: null, IsInline: false), FirstKey: [], NextKey: null));
        }
        else if (_reader.FindBucket(BackendSchema.KeyBucket) is { } root)
        {
            new BoltTreeWalker(_reader, visit) { OnDamage = (gap, _) => onGap(gap) }.Read(root);
        }
    }

    private void AddStrays(NodeReader leaf)
    {
        for (var i = 0; i < leaf.Count; i++)
        {
            if (RevisionId.Read(leaf.KeyAt(i), out _) is { } id && GapOf(id) >= 0 && leaf.IsIntactAt(i))
            {
                var isInTree = !leaf.IsIntact && leaf.Offset == _gaps[GapOf(id)].Root.Offset;
                var stray = new Stray(leaf.Offset, i, isInTree, Repaired: null);
                if (!_strays.TryAdd(id, stray) && stray.IsInTree)
                {
                    _strays[id] = stray;
                }
            }
        }
    }

    private void AddRepaired(LoggedPuts log)
    {
        var leaf = new NodeReader(_reader);
        var damaged = new List<(RevisionId Id, byte[] Revision, byte[] Record, Func<byte[], bool> IsIntact)>();
        foreach (var _ in _gaps.Where(gap => leaf.TryParse(gap.Root) && leaf.IsLeaf))
        {
            for (var i = 0; i < leaf.Count && damaged.Count < RepairedMax; i++)
            {
                var revision = leaf.KeyAt(i).ToArray();
                if (!leaf.IsIntactAt(i) && leaf.PairSumAt(i) is { } sum && RevisionId.Read(revision, out var _) is { } id && GapOf(id) >= 0)
                {
                    damaged.Add((id, revision, [.. leaf.ValueAt(i)], IsIntact));

                    bool IsIntact(byte[] record) => NodeChecksum.OfPair(revision, Crc32C.Update(0, record)) == sum;
                }
            }
        }

        log.RepairInPlace(damaged.Select(static next => (next.Record, next.IsIntact)));
        foreach (var (id, revision, record, _) in damaged.Where(static next => next.IsIntact(next.Record)))
        {
            _strays[id] = new Stray(Offset: 0, Element: 0, IsInTree: true, (revision, record));
        }
    }

    /// <summary>Returns the position of the gap that has a revision; -1 if none does.</summary>
    private int GapOf(RevisionId id)
    {
        var found = _gapStarts.BinarySearch(id, Order);
        var gap = found >= 0 ? found : ~found - 1;
        return gap >= 0 && !BackendCheck.RangeOf(_gaps[gap]).Last.IsBefore(id) ? gap : -1;
    }

    /// <summary>Whether a compaction may have discarded a record together with the tombstone after it.</summary>
    private bool IsDoubtful(RevisionId id, long compacted) =>
        id.Main < compacted && _strays.TryGetValue(id, out var stray) && !stray.IsInTree;

    /// <summary>Finds the newest saved record of these keys, and of those with a doubtful one.</summary>
    private Dictionary<string, Record?> FindNewest(byte[][] keys, long compacted)
    {
        var newest = keys.Select(Encoding.Latin1.GetString).Distinct().ToDictionary(static key => key, static _ => (Record?)null);
        Read((revision, value) =>
        {
            var id = RevisionId.Read(revision, out var isTombstone) ?? throw _reader.Malformed(offset: null, "a key is no revision");
            var key = Encoding.Latin1.GetString(BackendCheck.KeyOf(value) ?? []);
            if (newest.ContainsKey(key) || IsDoubtful(id, compacted))
            {
                newest[key] = new Record(id, isTombstone);
            }

            LastSaved = id.Main;
        });
        return newest;
    }

    private SalvageLoss LossOf(BoltSubtree gap, int saved)
    {
        var (first, last) = BackendCheck.RangeOf(gap);
        var range = gap.NextKey is null ? $"from {first.Main} on" : $"{first.Main} to {last.Main}";
        return Loss(
            saved == 0 ? $"the revisions {range} are dropped, and their keys are unknown"
            : $"of the revisions {range}, {saved} records were found in other pages. Any others are dropped, and their keys are unknown",
            key: null);
    }

    private SalvageLoss LossOf(RevisionId id, byte[]? key, Dictionary<string, Record?> newest)
    {
        if (key is null)
        {
            return Loss($"revision {id.Main} is dropped, and its key is unreadable", key);
        }

        var effect = newest[Encoding.Latin1.GetString(key)] switch
        {
            { } later when id.IsBefore(later.Id) => "a later revision has replaced it",
            { IsTombstone: false } earlier => $"the key has the value of revision {earlier.Id.Main} again",
            _ => "the key is gone",
        };
        return Loss($"revision {id.Main} of the key {Damage.Quote(key)} is dropped: {effect}", key);
    }

    private SalvageLoss Loss(string description, byte[]? key) => new(_reader.File.Path, description) { Key = key };

    /// <summary>An intact record in a gap. It is in the tree if it lies in the damaged leaf itself.</summary>
    private readonly record struct Stray(long Offset, int Element, bool IsInTree, (byte[] Revision, byte[] Record)? Repaired);

    private sealed record Record(RevisionId Id, bool IsTombstone);
}
