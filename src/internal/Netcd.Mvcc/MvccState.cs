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
    /// <summary>Per live key: its index slot, its tombstone without the key, and the lists that a delete builds.</summary>
    private const long LiveKeyOverheadBytes = 112;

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

    public MvccSize Size => new(
        MvccSize.EmptyBytes + Log.UncompactedBytes + (Leases.Count * MvccSize.LeaseBytes),
        Log.AllocatedBytes + Volatile.Read(ref _liveKeyBytes) + Leases.MemoryBytes);

    /// <summary>The total number of changes compacted so far. Driver thread only.</summary>
    public long CompactedChanges { get; set; }

    /// <summary>Compacts all records that are not visible at <paramref name="revision"/> or later.</summary>
    public void Compact(long revision)
    {
        CompactedRevision = revision;
        Sweep.Begin(revision);
    }

    /// <summary>Appends a record. Readers see it once <see cref="CurrentRevision"/> reaches its revision.</summary>
    public KeyRecord Write(KeyPosition position, Revision revision, bool isTombstone, in KeyValueFields fields)
    {
        var previous = position.IsFound ? Index[position] : 0;
        var address = Log.Append(previous, revision, isTombstone, fields);
        var record = Log.At(address);
        var wasLive = position.IsFound && !Log.At(previous).IsTombstone;
        if (wasLive == isTombstone)
        {
            Log.AddLiveKeyChange(address);
            Volatile.Write(ref _liveKeyBytes, _liveKeyBytes + ((isTombstone ? -1 : 1) * (LiveKeyOverheadBytes + fields.Key.Length)));
        }

        if (isTombstone && revision.Main <= CompactedRevision)
        {
            Log.CountAsCompacted(address); // A tombstone that is loaded from a database.
        }

        if (position.IsFound)
        {
            LinkJump(record, previous);
            Log.Replace(previous, revision.Main);
            Index[position] = address;
            if (wasLive == isTombstone)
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
