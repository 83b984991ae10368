using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Compaction;
using Netcd.Mvcc.Keys;
using Netcd.Mvcc.Leases;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc;

/// <summary>All that a store has. What comes from a snapshot takes the place of all of it at once.</summary>
internal sealed class RevisionData
{
    /// <summary>Per live key: its index slot, its tombstone without the key, and the lists that a delete builds.</summary>
    private const long LiveKeyOverheadBytes = 112;

    private long _liveKeyBytes;
    private long _current = 1;
    private long _compacted = -1;

    public RevisionData()
    {
        Index = new KeyIndex(Log);
        Sweep = new Sweep(Log, Index, Reads);
    }

    public RecordLog Log { get; } = new();

    public KeyIndex Index { get; }

    public OpenReads Reads { get; } = new();

    /// <summary>Driver thread.</summary>
    public Sweep Sweep { get; }

    public LeaseBook Leases { get; } = new();

    public AlarmBook Alarms { get; } = new();

    /// <summary>The revision of the last change that readers may see; 1 before the first.</summary>
    public long CurrentRevision
    {
        get => Volatile.Read(ref _current);
        set => Volatile.Write(ref _current, value);
    }

    /// <summary>The oldest revision that can be read; -1 if there was no compaction yet.</summary>
    public long CompactedRevision
    {
        get => Volatile.Read(ref _compacted);
        set => Volatile.Write(ref _compacted, value);
    }

    public StoreSize Size => new(
        StoreSize.EmptyBytes + Log.UncompactedBytes + (Leases.Count * StoreSize.LeaseBytes),
        Log.AllocatedBytes + Volatile.Read(ref _liveKeyBytes) + Leases.MemoryBytes);

    /// <summary>How many changes were given up so far. Driver thread.</summary>
    public long CompactedChanges { get; set; }

    /// <summary>Gives up all that nobody sees at <paramref name="revision"/> or later.</summary>
    public void Compact(long revision)
    {
        CompactedRevision = revision;
        Sweep.Begin(revision);
    }

    /// <summary>Adds a change. Readers see it when <see cref="CurrentRevision"/> has come to it.</summary>
    public KeyRecord Write(KeyPlace place, Revision revision, bool isDeletion, in KeyFields fields)
    {
        var previous = place.IsFound ? Index[place] : 0;
        var address = Log.Append(previous, revision, isDeletion, fields);
        var wasLive = place.IsFound && !Log.At(previous).IsDeletion;
        if (wasLive == isDeletion)
        {
            Volatile.Write(ref _liveKeyBytes, _liveKeyBytes + ((isDeletion ? -1 : 1) * (LiveKeyOverheadBytes + fields.Key.Length)));
        }

        if (isDeletion && revision.Main <= CompactedRevision)
        {
            Log.CountAsCompacted(address); // A tombstone that is loaded from a database.
        }

        if (place.IsFound)
        {
            LinkJump(Log.At(address), previous);
            Log.Replace(previous, revision.Main);
            Index[place] = address;
        }
        else
        {
            Index.Insert(place, fields.Key, address);
        }

        return Log.At(address);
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
