namespace Netcd.Mvcc.Tests.Model;

/// <summary>A bit-by-bit reference implementation of CRC-32C.</summary>
internal static class ReferenceCrc32C
{
    private const uint Polynomial = 0x82F63B78;

    public static uint Compute(IEnumerable<byte[]> parts)
    {
        var crc = uint.MaxValue;
        foreach (var next in parts.SelectMany(part => part))
        {
            crc ^= next;
            for (var bit = 0; bit < 8; bit++)
            {
                crc = (crc >> 1) ^ ((crc & 1) * Polynomial);
            }
        }

        return ~crc;
    }
}
