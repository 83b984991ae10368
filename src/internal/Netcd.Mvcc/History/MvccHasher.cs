using Netcd.Mvcc.Records;
using Netcd.Mvcc.Values;
using Netcd.Wire;
using Netcd.Wire.Buckets;

namespace Netcd.Mvcc.History;

/// <summary>Hashes records as etcd's <c>HashKV</c> does: the bucket name, then each key and value in the bucket.</summary>
internal struct MvccHasher
{
    private uint _crc;
    private byte[] _stored = [];

    public MvccHasher() => Add("key"u8);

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

        return hasher._crc;
    }

    private void Add(KeyRecord record, IValueFile? checksums)
    {
        Span<byte> key = stackalloc byte[RevisionKey.BytesMax];
        Add(new RevisionKey(record.Main, record.Revision.Sub, record.IsTombstone).WriteTo(key));
        if (record.IsExternal && checksums?.TryExtendCrc(record.Revision, ref _crc) == true)
        {
            return;
        }

        Add(record.ReadStored(ref _stored));
    }

    private void Add(ReadOnlySpan<byte> data) => _crc = Crc32C.Update(_crc, data);
}
