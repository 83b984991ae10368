using Netcd.Disk.Files;
using Netcd.Raft.Log;

namespace Netcd.Disk.Repair;

/// <summary>The records after the last damage in a log. If they begin with a committed entry, they hold all of its promises.</summary>
/// <remarks>Later records replace earlier ones, so the vote and the entries from that one on are exactly those of the whole log.</remarks>
public sealed class IntactTail
{
    private readonly List<Entry> _entries = [];
    private readonly long _bytesMax;
    private HardState _state;
    private SnapshotMetadata? _members; // For the marker of the start.
    private ulong _floor; // The tail must begin after this index.

    private IntactTail(long bytesMax) => _bytesMax = bytesMax;

    /// <summary>A committed entry. Any snapshot from here on replaces all that is lost.</summary>
    public EntryId Start => _entries[0].Id;

    /// <summary>Whether an etcd wrote the last records. A log that is written again no longer shows that.</summary>
    internal bool IsFromEtcd { get; private set; }

    internal ulong Commit => _state.Commit;

    internal IReadOnlyList<Entry> Entries => _entries;

    /// <summary>Returns null if the damage is too near the end.</summary>
    /// <param name="log">The last segments of the log.</param>
    /// <param name="bytesMax">If the entries take more, the tail begins at a later snapshot.</param>
    internal static IntactTail? Find(DamagedLog log, long bytesMax)
    {
        var tail = new IntactTail(bytesMax);
        foreach (var record in log.Read())
        {
            tail.Accept(record);
        }

        tail.IsFromEtcd = log.IsFromEtcd;
        tail._entries.RemoveAll(entry => entry.Index <= tail._floor);
        var commit = tail._state.Commit;
        return tail._entries is [var first, ..] && first.Index <= commit && commit <= tail._entries[^1].Index ? tail : null;
    }

    /// <summary>Returns the tail that begins at a snapshot instead.</summary>
    /// <param name="snapshot">A committed entry.</param>
    /// <param name="members">Its members in a cluster of version 3.5 or later, otherwise null.</param>
    /// <param name="between">The entries after it and before <see cref="Start"/>.</param>
    internal IntactTail From(EntryId snapshot, SnapshotMetadata? members, IEnumerable<Entry> between)
    {
        var longer = new IntactTail(_bytesMax) { _state = _state, _members = members };
        longer._entries.Add(new Entry { Type = EntryType.Normal, Id = snapshot });
        longer._entries.AddRange(between.Concat(_entries.Where(entry => entry.Index > snapshot.Index)));
        Invariant.Holds(longer._entries.Index().All(next => next.Item.Index == snapshot.Index + (ulong)next.Index));
        return longer;
    }

    internal void WriteTo(IFile file, WalMetadata identity) => DamagedLog.Write(file, identity, Start, _members, _entries, _state);

    private void Accept(object record)
    {
        switch (record)
        {
            case DamagedLog.Gap:
                _floor = Math.Max(_floor, _state.Commit); // A misdirected write repeats old records, but they commit nothing new.
                _entries.Clear();
                _state = default;
                break;
            case HardState state:
                _state = state;
                break;
            case Entry entry:
                DamagedLog.Append(_entries, entry);
                break;
            case DamagedLog.Marker(var snapshot, _) when !_entries.Exists(entry => entry.Id == snapshot):
                _floor = Math.Max(_floor, snapshot.Index); // A leader's snapshot may have replaced the entries up to there.
                break;
            case DamagedLog.Marker(var snapshot, _) when _entries.Sum(static entry => (long)entry.Data.Length) > _bytesMax:
                _entries.RemoveAll(entry => entry.Index < Math.Min(snapshot.Index, _state.Commit));
                break;
        }
    }
}
