namespace Netcd.Raft.Log;

/// <summary>The terms and sizes of the entries that have left memory, and that a follower may still get from the disk.</summary>
/// <remarks>They are all committed, so a record on disk with such a term and index is the right one (Raft §5.3).</remarks>
internal sealed class CompactedLog(EntryId compacted)
{
    /// <summary>About what the fields and the frame of an entry take.</summary>
    private const int EntryOverheadBytes = 32;

    /// <summary>The oldest entries are forgotten in steps of this share of the limit.</summary>
    private const int RunsPerLimit = 64;

    /// <summary>Each term begins a run.</summary>
    private const int RunsMax = 1024;

    private readonly List<LogRun> _runs = [];
    private EntryId _beforeRuns = compacted;
    private long _bytes;

    /// <summary>Only the entries after this index may be read. It can be ahead of those that have left memory.</summary>
    public ulong Floor { get; private set; } = compacted.Index;

    /// <summary>The limit for these entries together with those in memory.</summary>
    public long BytesMax { get; set; }

    public static long BytesOf(long dataBytes, int count) => dataBytes + ((long)count * EntryOverheadBytes);

    /// <summary>Continues from a result of <see cref="ListRuns"/>.</summary>
    public static CompactedLog Of(IReadOnlyList<LogRun> runs)
    {
        var log = new CompactedLog(runs[0].Last);
        log._runs.AddRange(runs.Skip(1));
        log._bytes = log._runs.Sum(static run => run.Bytes);
        return log;
    }

    /// <summary>Describes these entries and the ones that follow them, without those up to the floor or another index.</summary>
    public IReadOnlyList<LogRun> ListRuns(IEnumerable<Entry> following, ulong after)
    {
        var all = Of([new LogRun(_beforeRuns, Bytes: 0), .. _runs]);
        all.BytesMax = BytesMax;
        foreach (var entry in following)
        {
            all.Add(entry);
        }

        var floor = Math.Max(Floor, after);
        var readable = all._runs.FindAll(run => run.Last.Index > floor);
        return readable is [] ? [] : [new LogRun(all.IdAt(floor), Bytes: 0), .. readable];
    }

    /// <summary>Adds the entry that follows the last one.</summary>
    public void Add(Entry entry)
    {
        var bytes = BytesOf(entry.Data.Length, count: 1);
        _bytes += bytes;
        if (_runs is [.., var last] && last.Last.Term == entry.Term && last.Bytes < BytesMax / RunsPerLimit)
        {
            _runs[^1] = new LogRun(entry.Id, last.Bytes + bytes);
        }
        else
        {
            _runs.Add(new LogRun(entry.Id, bytes));
        }
    }

    /// <summary>Forgets the oldest entries, until the others fit the limit beside so many newer bytes.</summary>
    public void Trim(long newerBytes)
    {
        var count = 0;
        for (; count < _runs.Count && (_bytes + newerBytes > BytesMax || _runs.Count - count > RunsMax); count++)
        {
            _bytes -= _runs[count].Bytes;
            _beforeRuns = _runs[count].Last;
        }

        _runs.RemoveRange(0, count);
        RaiseFloor(_beforeRuns.Index);
    }

    public void RaiseFloor(ulong index) => Floor = Math.Max(Floor, index);

    /// <summary>Forgets all entries. The next one follows <paramref name="last"/>.</summary>
    public void RestartAfter(EntryId last)
    {
        _runs.Clear();
        _bytes = 0;
        _beforeRuns = last;
        RaiseFloor(last.Index);
    }

    /// <summary>Returns the ID of an entry from the floor on that has left memory.</summary>
    public EntryId IdAt(ulong index)
    {
        Invariant.Holds(index >= Floor);
        return index == _beforeRuns.Index ? _beforeRuns : _runs.First(run => run.Last.Index >= index).Last with { Index = index };
    }

    /// <summary>Returns the last index of a term among these entries.</summary>
    public ulong LastIndexOf(ulong term) => _runs.Last(run => run.Last.Term == term).Last.Index;
}
