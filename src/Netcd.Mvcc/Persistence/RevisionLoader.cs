using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Leases;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Persistence;

/// <summary>Makes a store of the buckets of etcd's database, netcd's or etcd's own. Leases come before keys, keys in their order.</summary>
public sealed class RevisionLoader
{
    /// <summary>The buckets in the order in which they have to come.</summary>
    public static readonly IReadOnlyList<string> Buckets =
        [StoredNames.Meta, StoredNames.Alarms, StoredNames.Leases, StoredNames.Keys];

    private readonly RevisionData _data = new();
    private Revision _last;

    /// <summary>Whether a key is the store's. It shares the <c>meta</c> bucket with others.</summary>
    public static bool Owns(string bucket, ReadOnlySpan<byte> key) => bucket == StoredNames.Meta
        ? key.SequenceEqual(StoredNames.ScheduledCompaction) || key.SequenceEqual(StoredNames.FinishedCompaction)
        : bucket is StoredNames.Keys or StoredNames.Leases or StoredNames.Alarms;

    /// <summary>Takes one key of a bucket with its value. What is not the store's is passed over.</summary>
    /// <exception cref="StoredFormatException">It is not what etcd stores there.</exception>
    public void Add(string bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        switch (bucket)
        {
            case StoredNames.Keys:
                AddChange(RevisionKey.Read(key, out var isDeletion), isDeletion, value);
                break;
            case StoredNames.Leases:
                AddLease(value);
                break;
            case StoredNames.Alarms:
                AddAlarm(key);
                break;
            case StoredNames.Meta when Owns(bucket, key):
                // An etcd may have been about to remove what was compacted; here that begins anew.
                _data.CompactedRevision = Math.Max(_data.CompactedRevision, RevisionKey.Read(value, out _).Main);
                break;
        }
    }

    /// <summary>The store of all that was added.</summary>
    public RevisionStore Finish()
    {
        var compacted = _data.CompactedRevision;
        _data.CurrentRevision = Math.Max(Math.Max(_last.Main, compacted), _data.CurrentRevision);
        if (compacted >= 0)
        {
            _data.Compact(compacted);
        }

        return new RevisionStore(_data);
    }

    private void AddChange(Revision revision, bool isDeletion, ReadOnlySpan<byte> value)
    {
        var isNext = revision.Main == _last.Main ? revision.Sub > _last.Sub : revision.Main > _last.Main;
        if (!isNext || revision.Sub is < 0 or > int.MaxValue)
        {
            throw new StoredFormatException($"revision {revision.Main}.{revision.Sub} stands behind {_last.Main}.{_last.Sub}");
        }

        var fields = KeyFields.Read(value);
        var place = _data.Index.Find(fields.Key);
        var old = place.IsFound ? _data.Log.At(_data.Index[place]).Fields.Lease : 0;
        _data.Write(place, revision, isDeletion, fields);
        _data.Leases.Move(fields.Key, old, fields.Lease);
        _last = revision;
    }

    private void AddLease(ReadOnlySpan<byte> value)
    {
        Span<long> numbers = stackalloc long[3];
        StoredNumbers.Read(value, numbers);
        var lease = new Lease(numbers[0], numbers[1], numbers[2]);
        if (lease.Id == 0 || _data.Leases.TryFind(lease.Id, out _))
        {
            throw new StoredFormatException($"lease {lease.Id:x} is there twice, or is none");
        }

        _data.Leases.Add(lease);
    }

    private void AddAlarm(ReadOnlySpan<byte> key)
    {
        Span<long> numbers = stackalloc long[2];
        StoredNumbers.Read(key, numbers);
        _data.Alarms.Raise(new Alarm((ulong)numbers[0], (AlarmKind)numbers[1]));
    }
}
