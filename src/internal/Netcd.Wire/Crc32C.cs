using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Netcd.Wire;

/// <summary>CRC-32C (Castagnoli), chained as in etcd: a running CRC of all data so far, starting from 0.</summary>
public static class Crc32C
{
    private const uint Polynomial = 0x82F63B78; // Reflected: the highest bit is the coefficient of x^0.
    private const uint One = 0x80000000;
    private const int BlockWords = 16;
    private const int ShiftCount = sizeof(uint) * 256;

    /// <summary>For each byte of a CRC and each of its values: what it becomes after a block of zeros.</summary>
    private static readonly uint[] BlockShifts = CreateBlockShifts();

    /// <summary>For each bit of a length n: x^8n.</summary>
    private static readonly uint[] Powers = CreatePowers();

    /// <summary>Returns the CRC of the data that <paramref name="crc"/> covers, followed by <paramref name="data"/>.</summary>
    public static uint Update(uint crc, ReadOnlySpan<byte> data)
    {
        crc = ~crc;
        var words = MemoryMarshal.Cast<byte, ulong>(data);

        // Each block starts from 0, so that the processor works on several at once: the instruction takes three cycles.
        for (var shifts = BlockShifts.AsSpan(0, ShiftCount); words.Length >= BlockWords; words = words[BlockWords..])
        {
            var block = Add(Add(Add(Add(0, words[0]), words[1]), words[2]), words[3]);
            block = Add(Add(Add(Add(block, words[4]), words[5]), words[6]), words[7]);
            block = Add(Add(Add(Add(block, words[8]), words[9]), words[10]), words[11]);
            block = Add(Add(Add(Add(block, words[12]), words[13]), words[14]), words[15]);
            var low = shifts[(byte)crc] ^ shifts[256 + (byte)(crc >> 8)];
            var high = shifts[512 + (byte)(crc >> 16)] ^ shifts[768 + (byte)(crc >> 24)];
            crc = low ^ high ^ block;
        }

        foreach (var word in words)
        {
            crc = Add(crc, word);
        }

        foreach (var last in data[^(data.Length % sizeof(ulong))..])
        {
            crc = BitOperations.Crc32C(crc, last);
        }

        return ~crc;
    }

    /// <summary>Returns the CRC of A followed by B, given the CRCs of both and the length of B.</summary>
    /// <remarks>Appending n bytes multiplies a CRC by x^8n modulo the polynomial.</remarks>
    public static uint Combine(uint first, uint second, long secondBytes)
    {
        const int ZerosMax = 255; // Up to this many, appending zeros is faster than multiplying.
        for (var bits = secondBytes & ~ZerosMax; bits != 0; bits &= bits - 1)
        {
            first = Multiply(first, Powers[BitOperations.TrailingZeroCount(bits)]);
        }

        return ~Update(~first, stackalloc byte[(int)(secondBytes & ZerosMax)]) ^ second;
    }

    private static uint[] CreatePowers()
    {
        var powers = new uint[64];
        powers[0] = One >> 8; // x^8
        for (var bit = 1; bit < powers.Length; bit++)
        {
            powers[bit] = Multiply(powers[bit - 1], powers[bit - 1]);
        }

        return powers;
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)] // The native compiler would give up after a few of the calls in a block.
    private static uint Add(uint crc, ulong word) =>
        BitOperations.Crc32C(crc, BitConverter.IsLittleEndian ? word : BinaryPrimitives.ReverseEndianness(word));

    private static uint[] CreateBlockShifts()
    {
        var shifts = new uint[ShiftCount];
        for (var i = 0; i < shifts.Length; i++)
        {
            shifts[i] = (uint)(i % 256) << (i / 256 * 8);
            for (var word = 0; word < BlockWords; word++)
            {
                shifts[i] = Add(shifts[i], word: 0);
            }
        }

        return shifts;
    }

    private static uint Multiply(uint left, uint right)
    {
        uint product = 0;
        for (; right != 0; right <<= 1)
        {
            if ((right & One) != 0)
            {
                product ^= left;
            }

            left = (left >> 1) ^ ((left & 1) * Polynomial);
        }

        return product;
    }
}
