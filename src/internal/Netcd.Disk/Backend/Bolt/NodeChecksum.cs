using System.Numerics;
using Netcd.Disk.Segments;

namespace Netcd.Disk.Backend.Bolt;

/// <summary>The CRC-32C between the elements of a node and its first key, where bbolt leaves no gap and reads none.</summary>
/// <remarks>It covers the header, the elements, and each key with the CRC of its value. So a value can be checked alone.</remarks>
internal struct NodeChecksum(ReadOnlySpan<byte> node, int count)
{
    public const int Bytes = sizeof(uint);

    public uint Value { get; private set; } = Crc32C.Update(0, node[..BoltLayout.StartOf(count)]);

    public void Add(ReadOnlySpan<byte> key, uint valueCrc) => Value = ~BitOperations.Crc32C(~Crc32C.Update(Value, key), valueCrc);
}
