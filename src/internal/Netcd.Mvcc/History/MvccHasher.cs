using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.InteropServices;
using Netcd.Mvcc.Records;
using Netcd.Mvcc.Values;
using Netcd.Wire.Buckets;

namespace Netcd.Mvcc.History;

/// <summary>Hashes records as etcd's <c>HashKV</c> does: the bucket name, then each key and value in the bucket.</summary>
internal struct MvccHasher
{
    private uint _crc;
    private byte[] _stored = [];

    public MvccHasher()
    {
        _crc = uint.MaxValue;
        Add("key"u8);
    }

    /// <param name="blocks">The records.</param>
    /// <param name="revision">The last revision to include.</param>
    /// <param name="compacted">The compacted revision.</param>
    /// <param name="hasKeys">Whether any key exists at <paramref name="revision"/>.</param>
    /// <param name="checksums">If set, the values in this file are not read: their checksums give the same hash.</param>
    /// <param name="cancellationToken">Ends the scan.</param>
    public static uint Hash(
        BlockList blocks, long revision, long compacted, bool hasKeys, IValueFile? checksums, CancellationToken cancellationToken)
    {
        var hasher = new MvccHasher();
        foreach (var record in new RecordCursor(blocks, from: 0, revision))
        {
            cancellationToken.ThrowIfCancellationRequested();

            // etcd omits the records that a compaction at this revision would remove, unless it would remove all of them.
            if (record.Main > compacted || (record.IsNewestAt(compacted) && (!hasKeys || record.IsNewestAt(revision))))
            {
                hasher.Add(record, checksums);
            }
        }

        return ~hasher._crc;
    }

    /// <summary>Extends a CRC-32C, without the inversions at its start and end.</summary>
    public static uint Extend(uint crc, ReadOnlySpan<byte> data)
    {
        var words = MemoryMarshal.Cast<byte, ulong>(data);
        foreach (var word in words)
        {
            crc = BitOperations.Crc32C(crc, BitConverter.IsLittleEndian ? word : BinaryPrimitives.ReverseEndianness(word));
        }

        foreach (var last in data[(words.Length * sizeof(ulong))..])
        {
            crc = BitOperations.Crc32C(crc, last);
        }

        return crc;
    }

    private void Add(KeyRecord record, IValueFile? checksums)
    {
        Span<byte> key = stackalloc byte[RevisionKey.BytesMax];
        Add(new RevisionKey(record.Main, record.Revision.Sub, record.IsTombstone).WriteTo(key));
        var crc = ~_crc;
        if (record.IsExternal && checksums?.TryExtendCrc(record.Revision, ref crc) == true)
        {
            _crc = ~crc;
            return;
        }

        if (_stored.Length < record.StoredBytes)
        {
            _stored = new byte[Math.Max(record.StoredBytes, 2 * _stored.Length)];
        }

        record.TryCopyTo(_stored.AsSpan(0, record.StoredBytes), mayBlock: true);
        Add(_stored.AsSpan(0, record.StoredBytes));
    }

    private void Add(ReadOnlySpan<byte> data) => _crc = Extend(_crc, data);
}
