using System.Buffers;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Values;

/// <summary>Keeps one copy of each stored <c>KeyValue</c> that responses are in the middle of. Thread-safe.</summary>
/// <remarks>
/// A value in the file has one checksum, so it can only be read whole. Its copy ends with its last response. Beyond a limit, the copy that
/// was used longest ago is dropped, and is read again when its client goes on.
/// </remarks>
public sealed class SharedValues
{
    private const long BytesMin = 8 << 20;

    private readonly Lock _lock = new();
    private readonly Dictionary<Revision, Entry> _entries = [];
    private readonly LinkedList<byte[]> _copies = []; // The one that was used last is at the end.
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

    private void Keep(LinkedListNode<byte[]> copy, byte[] bytes, long bytesMax)
    {
        using var scope = _lock.EnterScope();
        Drop(copy); // Another thread may have read it meanwhile.
        for (_bytes += bytes.Length; _bytes > bytesMax && _copies.First is { } oldest;)
        {
            Drop(oldest);
        }

        copy.Value = bytes;
        _copies.AddLast(copy);
    }

    private void Drop(LinkedListNode<byte[]> copy)
    {
        if (copy.List is not null)
        {
            _copies.Remove(copy);
            _bytes -= copy.Value.Length;
            ArrayPool<byte>.Shared.Return(copy.Value);
            copy.Value = [];
        }
    }

    /// <summary>One record, with or without its copy.</summary>
    public sealed class Entry
    {
        private readonly LinkedListNode<byte[]> _copy = new([]);
        private readonly ValueReader _reader;
        private readonly KeyRecord _record;

        internal Entry(ValueReader reader, KeyRecord record) => (_reader, _record) = (reader, record);

        internal int Holders { get; set; }

        /// <summary>Copies a part of the record. Returns false if it would have to wait for the disk.</summary>
        public bool TryCopy(int start, Span<byte> part, bool mayBlock, bool isListed)
        {
            var all = _reader.Shared;
            lock (all._lock)
            {
                if (_copy.List is { } copies)
                {
                    copies.Remove(_copy);
                    copies.AddLast(_copy);
                    _copy.Value.AsSpan(start, part.Length).CopyTo(part);
                    return true;
                }
            }

            var bytes = ArrayPool<byte>.Shared.Rent(_record.StoredBytes);
            var stored = bytes.AsSpan(0, _record.StoredBytes);
            if (!(isListed ? _record.TryCopyForList(stored, mayBlock) : _record.TryCopyTo(stored, mayBlock)))
            {
                ArrayPool<byte>.Shared.Return(bytes);
                return false;
            }

            stored.Slice(start, part.Length).CopyTo(part);
            all.Keep(_copy, bytes, Math.Max(_reader.Recent.CacheBytes, BytesMin));
            return true;
        }

        public void Release()
        {
            var all = _reader.Shared;
            using var scope = all._lock.EnterScope();
            if (--Holders == 0)
            {
                all._entries.Remove(_record.Revision);
                all.Drop(_copy);
            }
        }
    }
}
