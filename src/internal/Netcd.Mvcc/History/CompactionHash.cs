using Netcd.Mvcc.Records;
using Netcd.Mvcc.Values;

namespace Netcd.Mvcc.History;

/// <summary>The hash of the history that a compaction has discarded, as etcd 3.5 records it. Thread-safe.</summary>
/// <remarks>It pins the compacted records until <see cref="Compute"/> has run.</remarks>
public sealed class CompactionHash
{
    private readonly Lazy<uint?> _hash;
    private volatile bool _isComputed;

    internal CompactionHash(BlockList blocks, long revision, long previous, ValuePin values, IValueFile? checksums)
    {
        (Revision, Previous) = (revision, previous);
        _hash = new(() =>
        {
            try
            {
                // If no key is left, etcd releases disagree on whether the survivors of the previous compaction count.
                return previous <= 0 || HasKeys(blocks, revision)
                    ? MvccHasher.Hash(blocks, revision, previous, hasKeys: true, checksums, CancellationToken.None)
                    : null;
            }
            finally
            {
                values.Dispose();
                _isComputed = true;
            }
        });
    }

    /// <summary>The revision of the compaction.</summary>
    public long Revision { get; }

    /// <summary>The revision of the compaction before it, or -1.</summary>
    public long Previous { get; }

    public bool IsComputed => _isComputed;

    /// <summary>Returns the hash, or null if it is not comparable. The first call scans all records, but reads no saved value.</summary>
    public uint? Compute() => _hash.Value;

    private static bool HasKeys(BlockList blocks, long revision)
    {
        foreach (var record in new RecordCursor(blocks, from: 0, revision))
        {
            if (record.IsNewestAt(revision))
            {
                return true;
            }
        }

        return false;
    }
}
