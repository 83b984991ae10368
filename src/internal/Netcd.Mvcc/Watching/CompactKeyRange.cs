using System.Runtime.InteropServices;
using Netcd.Mvcc.Requests;

namespace Netcd.Mvcc.Watching;

/// <summary>Stores a <see cref="KeyRange"/> in half its size. A key is copied only if it is a part of a larger buffer.</summary>
public readonly record struct CompactKeyRange
{
    private readonly byte[] _key;
    private readonly byte[] _end;

    public CompactKeyRange(KeyRange keys) => (_key, _end) = (ArrayOf(keys.Key), ArrayOf(keys.End));

    public KeyRange Keys => new(_key, _end);

    /// <summary>Orders ranges by their start, and then by their end.</summary>
    internal int CompareTo(ReadOnlySpan<byte> key, ReadOnlySpan<byte> end) =>
        _key.SequenceCompareTo(key) is not 0 and var order ? order : _end.SequenceCompareTo(end);

    internal int CompareTo(CompactKeyRange other) => CompareTo(other._key, other._end);

    /// <summary>Whether a key is before the end of the range. It may also be before its start.</summary>
    internal bool Reaches(ReadOnlySpan<byte> key) =>
        _end is [] ? key.SequenceCompareTo(_key) <= 0 : _end is [0] || key.SequenceCompareTo(_end) < 0;

    /// <summary>For equal ends, either result is right.</summary>
    internal bool EndsLaterThan(CompactKeyRange other) =>
        _end is [0] || (other._end is not [0] && Reaches(other._end is [] ? other._key : other._end));

    private static byte[] ArrayOf(ReadOnlyMemory<byte> bytes) =>
        MemoryMarshal.TryGetArray(bytes, out var segment) && segment.Array?.Length == bytes.Length ? segment.Array : bytes.ToArray();
}
