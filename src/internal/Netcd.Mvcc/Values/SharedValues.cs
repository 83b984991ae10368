using System.Buffers;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Values;

/// <summary>Keeps one copy of each stored <c>KeyValue</c> that responses are in the middle of. Thread-safe.</summary>
/// <remarks>
/// A value in the file has one checksum, so it is first read whole. Its copy ends with its last response. Beyond a limit, the copy that was
/// used longest ago is replaced by its <see cref="BlockChecksums"/>, and each further slice reads only its own bytes.
/// </remarks>
public sealed class SharedValues
{
    private const long BytesMin = 8 << 20;

    private readonly Lock _lock = new();
    private readonly Dictionary<Revision, Entry> _entries = [];
    private readonly LinkedList<Entry> _copies = []; // The one that was used last is at the end.
    private long _bytes;

    /// <summary>Joins those who send a record. Release the result once.</summary>
    public static Entry Hold(KeyRecord record)
    {
        var (_, _, reader) = record;
        var all = reader.Shared;
        using var scope = all._lock.EnterScope();
        if (!all._entries.TryGetValue(record.Revision, out var entry))
        {
            entry = all._entries[record.Revision] = new Entry(reader, record);
        }

        entry.Holders++;
        return entry;
    }

    /// <summary>One record, with or without its copy.</summary>
    public sealed class Entry
    {
        private readonly LinkedListNode<Entry> _node;
        private readonly ValueReader _reader;
        private readonly KeyRecord _record;
        private byte[]? _copy;
        private volatile BlockChecksums? _checksums;

        internal Entry(ValueReader reader, KeyRecord record)
        {
            (_reader, _record) = (reader, record);
            _node = new(this);
        }

        internal int Holders { get; set; }

        /// <summary>Copies a part of the record. Returns false if it would have to wait for the disk.</summary>
        public bool TryCopy(int start, Span<byte> part, bool mayBlock, bool isListed)
        {
            var all = _reader.Shared;
            lock (all._lock)
            {
                if (_copy is not null)
                {
                    all._copies.Remove(_node);
                    all._copies.AddLast(_node);
                    _copy.AsSpan(start, part.Length).CopyTo(part);
                    return true;
                }
            }

            if (_checksums is not { } checksums)
            {
                return TryReadWhole(start, part, mayBlock, isListed);
            }

            // A whole read finds out whether the value has moved, is gone or is damaged.
            return checksums.TryCopy(_record, start, part, mayBlock) || (mayBlock && TryReadWhole(start, part, mayBlock, isListed));
        }

        public void Release()
        {
            var all = _reader.Shared;
            using var scope = all._lock.EnterScope();
            if (--Holders == 0)
            {
                all._entries.Remove(_record.Revision);
                DropCopy();
            }
        }

        private bool TryReadWhole(int start, Span<byte> part, bool mayBlock, bool isListed)
        {
            var bytes = ArrayPool<byte>.Shared.Rent(_record.StoredBytes);
            var stored = bytes.AsSpan(0, _record.StoredBytes);
            if (!(isListed ? _record.TryCopyForList(stored, mayBlock) : _record.TryCopyTo(stored, mayBlock)))
            {
                ArrayPool<byte>.Shared.Return(bytes);
                return false;
            }

            stored.Slice(start, part.Length).CopyTo(part);
            Keep(bytes);
            return true;
        }

        private void Keep(byte[] copy)
        {
            var all = _reader.Shared;
            using var scope = all._lock.EnterScope();
            DropCopy(); // Another thread may have read it meanwhile.
            all._bytes += copy.Length;
            while (all._bytes > Math.Max(_reader.Recent.CacheBytes, BytesMin) && all._copies.First?.Value is { } oldest)
            {
                oldest._checksums ??= new BlockChecksums(oldest._copy.AsSpan(0, oldest._record.StoredBytes));
                oldest.DropCopy();
            }

            _copy = copy;
            all._copies.AddLast(_node);
        }

        private void DropCopy()
        {
            if (_copy is not null)
            {
                _reader.Shared._copies.Remove(_node);
                _reader.Shared._bytes -= _copy.Length;
                ArrayPool<byte>.Shared.Return(_copy);
                _copy = null;
            }
        }
    }
}
