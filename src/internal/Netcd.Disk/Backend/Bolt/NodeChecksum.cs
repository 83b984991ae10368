using System.Numerics;
using Netcd.Wire;

namespace Netcd.Disk.Backend.Bolt;

/// <summary>The CRC-32C between the elements of a node and its first key, where bbolt leaves no gap and reads none.</summary>
/// <remarks>It covers the header, the elements, and each key with the CRC of its value. So a value can be checked alone.</remarks>
internal struct NodeChecksum(ReadOnlySpan<byte> node, int count)
{
    public const int Bytes = sizeof(uint);

    public uint Value { get; private set; } = Crc32C.Update(0, node[..BoltLayout.StartOf(count)]);

    /// <summary>
    /// Returns the sum of one pair. It distinguishes the intact pairs of a damaged leaf from the others, and has no other use.
    /// </summary>
    public static uint OfPair(ReadOnlySpan<byte> key, uint valueCrc) => Update(crc: 0, key, valueCrc);

    public void Add(ReadOnlySpan<byte> key, uint valueCrc) => Value = Update(Value, key, valueCrc);

    /// <summary>Returns the sum that the node's parent stores. It covers the sums of the children, and so the whole subtree.</summary>
    /// <param name="childSums">The bytes after the node's last key or value; empty if it points to no node.</param>
    public readonly uint SumWith(ReadOnlySpan<byte> childSums) => Crc32C.Update(Value, childSums);

    private static uint Update(uint crc, ReadOnlySpan<byte> key, uint valueCrc) =>
        ~BitOperations.Crc32C(~Crc32C.Update(crc, key), valueCrc);
}
