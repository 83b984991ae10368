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

    private static byte[] ArrayOf(ReadOnlyMemory<byte> bytes) =>
        MemoryMarshal.TryGetArray(bytes, out var segment) && segment.Array?.Length == bytes.Length ? segment.Array : bytes.ToArray();
}
