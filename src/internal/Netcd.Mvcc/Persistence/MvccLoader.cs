using System.Buffers;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Leases;
using Netcd.Mvcc.Records;
using Netcd.Wire.Buckets;

namespace Netcd.Mvcc.Persistence;

/// <summary>
/// Builds a store from the buckets of a database in etcd's format, written by netcd or etcd. Keys must come in bucket order.
/// </summary>
/// <param name="keepsValues">Whether values stay in memory. If not, the store needs its file before it reads one.</param>
public sealed class MvccLoader(bool keepsValues = true)
{
    /// <summary>The buckets in the order in which they must be added.</summary>
    public static readonly IReadOnlyList<string> Buckets =
        [MvccBuckets.Meta, MvccBuckets.Alarms, MvccBuckets.Leases, MvccBuckets.Keys, .. AuthBuckets.Names];

    private readonly MvccState _data = new() { Log = { KeepsValues = keepsValues } };
    private Revision _last;
    private int _records;

    /// <summary>Whether a key is the store's. It shares the <c>meta</c> bucket with others.</summary>
    public static bool Owns(string bucket, ReadOnlySpan<byte> key) => bucket == MvccBuckets.Meta
        ? key.SequenceEqual(MvccBuckets.ScheduledCompaction) || key.SequenceEqual(MvccBuckets.FinishedCompaction)
        : bucket is MvccBuckets.Keys or MvccBuckets.Leases or MvccBuckets.Alarms || AuthBuckets.Names.Contains(bucket);

    /// <inheritdoc cref="HeaderWriter"/>
    /// <remarks>A malformed record stays whole, so that <see cref="AddChange"/> refuses it.</remarks>
    public static void WriteHeader(ReadOnlySpan<byte> stored, IBufferWriter<byte> header)
    {
        try
        {
            var fields = KeyValueFields.Read(stored);
            if (fields.Value.Length > KeyRecord.InlineValueBytesMax && fields.StoredBytes == stored.Length)
            {
                fields = fields with { Value = [] };
                fields.WriteTo(header.GetSpan(fields.StoredBytes)[..fields.StoredBytes]);
                header.Advance(fields.StoredBytes);
                return;
            }
        }
        catch (MvccFormatException)
        {
            // See above.
        }

        header.Write(stored);
    }

    /// <summary>Adds one entry of a bucket. Skips entries that do not belong to the store.</summary>
    /// <exception cref="MvccFormatException">The entry is not in etcd's format for that bucket.</exception>
    public void Add(string bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        switch (bucket)
        {
            case MvccBuckets.Keys:
                AddChange(ReadRevision(key), value, value.Length);
                break;
            case MvccBuckets.Leases:
                AddLease(value);
                break;
            case MvccBuckets.Alarms:
                AddAlarm(key, value);
                break;
            case MvccBuckets.Meta when Owns(bucket, key):
                // etcd may not have finished the compaction, so it is restarted here.
                _data.CompactedRevision = Math.Max(_data.CompactedRevision, ReadRevision(value).Main);
                break;
            default:
                AuthBuckets.Load(_data, bucket, key, value);
                break;
        }
    }

    /// <summary>Adds one entry of the bucket of the keys, which may lack its long value.</summary>
    /// <inheritdoc cref="HeaderVisitor"/>
    public void AddChange(RevisionKey key, ReadOnlySpan<byte> header, int storedBytes)
    {
        var revision = new Revision(key.Main, key.Sub);
        var isNext = revision.Main == _last.Main ? revision.Sub > _last.Sub : revision.Main > _last.Main;
        if (!isNext || revision.Sub is < 0 or > int.MaxValue)
        {
            throw new MvccFormatException($"revision {revision.Main}.{revision.Sub} is out of order after {_last.Main}.{_last.Sub}");
        }

        var fields = KeyValueFields.Read(header);
        if (fields.Value.Length > KeyRecord.InlineValueBytesMax && fields.StoredBytes != storedBytes)
        {
            throw new MvccFormatException($"revision {revision.Main}.{revision.Sub} is not encoded as etcd does");
        }

        _data.Log.Append(previous: 0, revision, key.IsTombstone, fields, header.Length < storedBytes ? storedBytes : null);
        _last = revision;
        _records++;
    }

    /// <summary>Returns the store with all added entries.</summary>
    public MvccStore Finish()
    {
        var compacted = _data.CompactedRevision;
        _data.FinishLoad(_records);
        _data.Log.KeepsValues = true;
        _data.CurrentRevision = Math.Max(Math.Max(_last.Main, compacted), _data.CurrentRevision);
        if (compacted >= 0)
        {
            _data.Compact(compacted);
        }

        return new MvccStore(_data);
    }

    private static RevisionKey ReadRevision(ReadOnlySpan<byte> key) =>
        RevisionKey.Read(key) ?? throw new MvccFormatException($"{Convert.ToHexStringLower(key)} is not a revision key");

    private void AddLease(ReadOnlySpan<byte> value)
    {
        Span<long> numbers = stackalloc long[3];
        VarintMessage.Read(value, numbers);
        var lease = new Lease(numbers[0], numbers[1], numbers[2]);
        if (lease.Id == 0 || _data.Leases.TryFind(lease.Id, out _))
        {
            throw new MvccFormatException($"lease {lease.Id:x} is a duplicate or has ID 0");
        }

        _data.Leases.Add(lease);
    }

    private void AddAlarm(ReadOnlySpan<byte> key, ReadOnlySpan<byte> value)
    {
        Span<long> numbers = stackalloc long[2];
        VarintMessage.Read(key, numbers);
        _data.Alarms.Activate(new Alarm((ulong)numbers[0], (AlarmKind)numbers[1]), SpaceShortage.Decode(value));
    }
}
