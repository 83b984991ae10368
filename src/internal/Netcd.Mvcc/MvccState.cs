using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Compaction;
using Netcd.Mvcc.Keys;
using Netcd.Mvcc.Leases;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc;

/// <summary>The whole state of a store. Restoring a snapshot replaces it atomically.</summary>
internal sealed class MvccState
{
    /// <summary>A tombstone without its key, in its block and in the file's index.</summary>
    private const long TombstoneBytes = 72;

    /// <summary>A key's slot, in a leaf that is two thirds full.</summary>
    private const long SlotBytes = 12;

    private long _liveKeys;
    private long _liveKeyBytes;
    private long _current = 1;
    private long _compacted = -1;

    public MvccState()
    {
        Index = new KeyIndex(Log);
        Sweep = new CompactionSweep(Log, Index, Reads);
    }

    public RecordLog Log { get; } = new();

    public KeyIndex Index { get; }

    public ReaderEpochs Reads { get; } = new();

    /// <summary>Driver thread only.</summary>
    public CompactionSweep Sweep { get; }

    public LeaseTable Leases { get; } = new();

    public AlarmStore Alarms { get; } = new();

    public V3AuthState Auth
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = V3AuthState.Empty;

    public TokenTable Tokens
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    } = TokenTable.Empty;

    /// <summary>The newest revision visible to readers. 1 before the first change.</summary>
    public long CurrentRevision
    {
        get => Volatile.Read(ref _current);
        set => Volatile.Write(ref _current, value);
    }

    /// <summary>The oldest readable revision, or -1 before the first compaction.</summary>
    public long CompactedRevision
    {
        get => Volatile.Read(ref _compacted);
        set => Volatile.Write(ref _compacted, value);
    }

    /// <summary>The <see cref="RecordLog.PutBytes"/> that are in the file. Any thread.</summary>
    public long SavedBytes
    {
        get => Volatile.Read(ref field);
        set => Volatile.Write(ref field, value);
    }

    public MvccSize Size
    {
        get
        {
            var (keys, values, saved) = (Volatile.Read(ref _liveKeys), Log.Values, SavedBytes);
            var index = Log.AllocatedBytes + (keys * SlotBytes) + (values.File?.MemoryBytes ?? 0) + Leases.MemoryBytes;

            // Tombstones take their part of either reserve, so that deleting keys never brings a member closer to its limit.
            var forSnapshot = index - (2 * Log.TombstoneBytes);
            var reserve = Math.Max((keys * TombstoneBytes) + Volatile.Read(ref _liveKeyBytes), forSnapshot);
            return new MvccSize(
                MvccSize.EmptyBytes + Log.UncompactedBytes + (Leases.Count * MvccSize.LeaseBytes),
                index + reserve + Math.Max(values.Recent.MemoryBytes - values.Recent.CacheBytes, 0),
                Log.PutBytes - saved)
            {
                ReserveBytes = reserve,
            };
        }
    }

    /// <summary>Compacts all records that are not visible at <paramref name="revision"/> or later.</summary>
    /// <returns>Their number.</returns>
    public long Compact(long revision)
    {
        CompactedRevision = revision;
        Sweep.Begin(revision);
        return Log.MarkCompacted(revision);
    }

    /// <summary>Appends a record. Readers see it once <see cref="CurrentRevision"/> reaches its revision.</summary>
    public KeyRecord Write(KeyPosition position, Revision revision, bool isTombstone, in KeyValueFields fields)
    {
        var previous = position.IsFound ? Index[position] : 0;
        var address = Log.Append(previous, revision, isTombstone, fields, storedBytes: null);
        var record = Log.At(address);
        var changesLiveKeys = Link(record, address);
        if (position.IsFound)
        {
            Index[position] = address;
            if (changesLiveKeys)
            {
                Index.AddLiveKeys(position, isTombstone ? -1 : 1, revision.Main);
            }
        }
        else
        {
            Index.Insert(position, fields.Key, address);
        }

        return record;
    }

    /// <summary>Does the rest of <see cref="Write"/> at once, for all records of a file that were only appended to the log.</summary>
    public void FinishLoad(int records)
    {
        var newest = KeySorter.Sort(Log, records);
        Log.Replay((record, address) => Link(record, address));
        Index.Load(newest, Leases.Count > 0 ? AttachToLease : null);
    }

    private void AttachToLease(KeyRecord record)
    {
        var fields = KeyValueFields.Read(record.Inline);
        if (fields.Lease != 0)
        {
            Leases.Move(fields.Key, from: 0, fields.Lease);
        }
    }

    /// <summary>Lets a new record supersede its previous one.</summary>
    /// <returns>Whether it creates or deletes its key.</returns>
    private bool Link(KeyRecord record, long address)
    {
        var previous = record.Previous;
        var wasLive = previous != 0 && !Log.At(previous).IsTombstone;
        if (wasLive == record.IsTombstone)
        {
            Log.AddLiveKeyChange(address);
            Volatile.Write(ref _liveKeys, _liveKeys + (wasLive ? -1 : 1));
            Volatile.Write(ref _liveKeyBytes, _liveKeyBytes + (wasLive ? -record.Key.Length : record.Key.Length));
        }

        if (previous != 0)
        {
            LinkJump(record, previous);
            Log.Replace(previous, record.Main);
        }

        return wasLive == record.IsTombstone;
    }

    /// <summary>Merges two consecutive jumps of equal length into one, or else starts a jump of length 1.</summary>
    private void LinkJump(KeyRecord record, long previousAddress)
    {
        var previous = Log.At(previousAddress);
        if (Log.TryFind(previous.Jump, out var target) && target.JumpLevel == previous.JumpLevel)
        {
            record.SetJump(target.Jump, previous.JumpLevel + 1);
        }
        else
        {
            record.SetJump(previousAddress, level: 1);
        }
    }
}
