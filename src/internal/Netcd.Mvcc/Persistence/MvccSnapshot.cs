using System.Buffers.Binary;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Leases;
using Netcd.Mvcc.Records;
using Netcd.Wire.Buckets;

namespace Netcd.Mvcc.Persistence;

/// <summary>
/// A point-in-time snapshot of the store, read in the format of etcd's database. Immutable: any thread may read it, repeatedly.
/// </summary>
/// <remarks>It references the store's blocks, which delays freeing them. Reading the keys needs a hold on their values.</remarks>
public sealed class MvccSnapshot
{
    private readonly BlockList _blocks;
    private readonly IEnumerable<Lease> _leases;
    private readonly IReadOnlyList<(Alarm Alarm, SpaceShortage? Shortage)> _alarms;
    private readonly V3AuthState _auth;
    private readonly TokenTable _tokens;

    internal MvccSnapshot(MvccState data, IEnumerable<Lease> leases)
    {
        (_blocks, CurrentRevision, CompactedRevision) = (data.Log.Blocks, data.CurrentRevision, data.CompactedRevision);
        (_leases, _alarms, _auth, _tokens) = (leases, data.Alarms.All, data.Auth, data.Tokens);
    }

    public long CurrentRevision { get; }

    /// <summary>-1 before the first compaction.</summary>
    public long CompactedRevision { get; }

    /// <summary>Visits the entries of a bucket (<see cref="MvccBuckets"/>) in key order.</summary>
    /// <param name="bucket">The bucket. One that does not belong to the store is empty.</param>
    /// <param name="visit">Called with each key and value, which are valid only during the call.</param>
    public void Read(string bucket, PairVisitor visit)
    {
        switch (bucket)
        {
            case MvccBuckets.Keys:
                ReadKeys(from: 0, CompactedRevision, withValues: true, visit);
                break;
            case MvccBuckets.Leases:
                ReadLeases(visit);
                break;
            case MvccBuckets.Alarms:
                ReadAlarms(visit);
                break;
            case MvccBuckets.Meta when CompactedRevision >= 0:
                // Compacted records are omitted from the snapshot, so etcd has no compaction to resume.
                var revision = new RevisionKey(CompactedRevision, Sub: 0, IsTombstone: false).WriteTo(new byte[RevisionKey.BytesMax]);
                visit(MvccBuckets.FinishedCompaction, revision);
                visit(MvccBuckets.ScheduledCompaction, revision);
                break;
            default:
                AuthBuckets.Write(bucket, _auth, _tokens, visit);
                break;
        }
    }

    /// <summary>Visits the keys as <see cref="Read"/> does, but reads no value: only their lengths are right.</summary>
    public void MeasureKeys(PairVisitor visit) =>
        ReadKeys(from: 0, CompactedRevision, withValues: false, visit);

    /// <summary>Visits all records after a revision that the file has, also those that are compacted already.</summary>
    public void ReadKeysAfter(long revision, PairVisitor visit) =>
        ReadKeys(revision + 1, compacted: 0, withValues: true, visit);

    private void ReadKeys(long from, long compacted, bool withValues, PairVisitor visit)
    {
        Span<byte> key = stackalloc byte[RevisionKey.BytesMax];
        byte[] buffer = [];
        foreach (var record in new RecordCursor(_blocks, from, CurrentRevision))
        {
            if (record.Survives(compacted))
            {
                buffer = buffer.Length >= record.StoredBytes ? buffer : new byte[Math.Max(record.StoredBytes, 2 * buffer.Length)];
                var stored = buffer.AsSpan(0, record.StoredBytes);
                if (withValues)
                {
                    record.TryCopyTo(stored, mayBlock: true);
                }

                visit(new RevisionKey(record.Main, record.Revision.Sub, record.IsTombstone).WriteTo(key), stored);
            }
        }
    }

    private void ReadLeases(PairVisitor visit)
    {
        Span<byte> key = stackalloc byte[sizeof(long)];
        Span<byte> value = stackalloc byte[VarintMessage.BytesMax];
        foreach (var lease in _leases.OrderBy(static lease => (ulong)lease.Id))
        {
            BinaryPrimitives.WriteInt64BigEndian(key, lease.Id);
            visit(key, value[..VarintMessage.Write([lease.Id, lease.TtlSeconds, lease.RemainingTtlSeconds], value)]);
        }
    }

    private void ReadAlarms(PairVisitor visit)
    {
        var pairs = new List<(byte[] Key, byte[]? Value)>();
        Span<byte> key = stackalloc byte[VarintMessage.BytesMax];
        foreach (var (alarm, shortage) in _alarms)
        {
            pairs.Add((key[..VarintMessage.Write([(long)alarm.Member, (long)alarm.Kind], key)].ToArray(), shortage?.Encode()));
        }

        pairs.Sort(static (left, right) => left.Key.AsSpan().SequenceCompareTo(right.Key));
        pairs.ForEach(pair => visit(pair.Key, pair.Value));
    }
}
