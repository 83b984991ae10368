using System.Buffers.Binary;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Leases;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Persistence;

/// <summary>
/// A point-in-time snapshot of the store, read in the format of etcd's database. Immutable: any thread may read it, repeatedly.
/// </summary>
/// <remarks>It references the store's blocks, which delays freeing any that are compacted meanwhile.</remarks>
public sealed class MvccSnapshot
{
    private readonly BlockList _blocks;
    private readonly Lease[] _leases;
    private readonly IReadOnlyList<Alarm> _alarms;
    private readonly V3AuthState _auth;
    private readonly TokenTable _tokens;

    internal MvccSnapshot(
        BlockList blocks, long current, long compacted, Lease[] leases, IReadOnlyList<Alarm> alarms, V3AuthState auth, TokenTable tokens)
    {
        (_blocks, CurrentRevision, CompactedRevision, _leases, _alarms) = (blocks, current, compacted, leases, alarms);
        (_auth, _tokens) = (auth, tokens);
    }

    public long CurrentRevision { get; }

    /// <summary>-1 before the first compaction.</summary>
    public long CompactedRevision { get; }

    /// <summary>Visits the entries of a bucket (<see cref="MvccBuckets"/>) in key order.</summary>
    /// <param name="bucket">The bucket. One that does not belong to the store is empty.</param>
    /// <param name="visit">Called with each key and value, which are valid only during the call.</param>
    public void Read(string bucket, Action<ReadOnlySpan<byte>, ReadOnlySpan<byte>> visit)
    {
        switch (bucket)
        {
            case MvccBuckets.Keys:
                ReadKeys(visit);
                break;
            case MvccBuckets.Leases:
                ReadLeases(visit);
                break;
            case MvccBuckets.Alarms:
                ReadAlarms(visit);
                break;
            case MvccBuckets.Meta when CompactedRevision >= 0:
                // Compacted records are omitted from the snapshot, so etcd has no compaction to resume.
                Span<byte> revision = stackalloc byte[RevisionKey.BytesMax];
                var bytes = RevisionKey.Write(new Revision(CompactedRevision, Sub: 0), isTombstone: false, revision);
                visit(MvccBuckets.FinishedCompaction, revision[..bytes]);
                visit(MvccBuckets.ScheduledCompaction, revision[..bytes]);
                break;
            default:
                AuthBuckets.Write(bucket, _auth, _tokens, visit);
                break;
        }
    }

    private void ReadKeys(Action<ReadOnlySpan<byte>, ReadOnlySpan<byte>> visit)
    {
        Span<byte> key = stackalloc byte[RevisionKey.BytesMax];
        foreach (var record in new RecordCursor(_blocks, from: 0, CurrentRevision))
        {
            if (record.Survives(CompactedRevision))
            {
                visit(key[..RevisionKey.Write(record.Revision, record.IsTombstone, key)], record.Stored);
            }
        }
    }

    private void ReadLeases(Action<ReadOnlySpan<byte>, ReadOnlySpan<byte>> visit)
    {
        Span<byte> key = stackalloc byte[sizeof(long)];
        Span<byte> value = stackalloc byte[VarintMessage.BytesMax];
        foreach (var lease in _leases.OrderBy(static lease => (ulong)lease.Id))
        {
            BinaryPrimitives.WriteInt64BigEndian(key, lease.Id);
            visit(key, value[..VarintMessage.Write([lease.Id, lease.TtlSeconds, lease.RemainingTtlSeconds], value)]);
        }
    }

    private void ReadAlarms(Action<ReadOnlySpan<byte>, ReadOnlySpan<byte>> visit)
    {
        var keys = new List<byte[]>();
        Span<byte> key = stackalloc byte[VarintMessage.BytesMax];
        foreach (var alarm in _alarms)
        {
            keys.Add(key[..VarintMessage.Write([(long)alarm.Member, (long)alarm.Kind], key)].ToArray());
        }

        keys.Sort(static (left, right) => left.AsSpan().SequenceCompareTo(right));
        keys.ForEach(sorted => visit(sorted, default));
    }
}
