using System.Buffers;
using Netcd.Mvcc.Records;

namespace Netcd.Mvcc.Values;

/// <summary>The one copy of a stored <c>KeyValue</c> from which all responses send their slices. Each holder releases it once.</summary>
/// <remarks>A value in the file has one checksum, so it can only be read whole.</remarks>
public sealed class SharedValue
{
    private readonly Dictionary<Revision, SharedValue> _all;
    private readonly Revision _revision;
    private readonly byte[] _array;
    private int _holders;

    private SharedValue(Dictionary<Revision, SharedValue> all, Revision revision, byte[] array, int length)
    {
        (_all, _revision, _array) = (all, revision, array);
        Stored = array.AsMemory(0, length);
    }

    public ReadOnlyMemory<byte> Stored { get; }

    /// <summary>Joins those who send a record, or reads it. Returns null if it would have to wait for the disk. Thread-safe.</summary>
    public static SharedValue? TryHold(KeyRecord record, bool mayBlock, bool isListed)
    {
        var (_, _, reader) = record;
        var all = reader.Shared;
        if (Join(all, record.Revision, candidate: null) is { } known)
        {
            return known;
        }

        var array = ArrayPool<byte>.Shared.Rent(record.StoredBytes);
        var stored = array.AsSpan(0, record.StoredBytes);
        var held = (isListed ? record.TryCopyForList(stored, mayBlock) : record.TryCopyTo(stored, mayBlock))
            ? Join(all, record.Revision, new SharedValue(all, record.Revision, array, record.StoredBytes))
            : null;
        if (held?._array != array)
        {
            ArrayPool<byte>.Shared.Return(array);
        }

        return held;
    }

    public void Release()
    {
        lock (_all)
        {
            if (--_holders > 0)
            {
                return;
            }

            _all.Remove(_revision);
        }

        ArrayPool<byte>.Shared.Return(_array);
    }

    private static SharedValue? Join(Dictionary<Revision, SharedValue> all, Revision revision, SharedValue? candidate)
    {
        lock (all)
        {
            if ((all.GetValueOrDefault(revision) ?? candidate) is not { } value)
            {
                return null;
            }

            value._holders++;
            return all[revision] = value;
        }
    }
}
