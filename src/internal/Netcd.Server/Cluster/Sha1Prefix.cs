using System.Buffers.Binary;
using System.Numerics;

namespace Netcd.Server.Cluster;

/// <summary>The first 8 bytes of a SHA-1 (RFC 3174), from which etcd derives its IDs.</summary>
/// <remarks>
/// The framework's SHA-1 would load OpenSSL, which costs memory and startup time. A member without TLS or
/// passwords has no other use for it. Nothing security-relevant depends on this hash.
/// </remarks>
internal static class Sha1Prefix
{
    private const int BlockBytes = 64;
    private const int WordsPerBlock = BlockBytes / sizeof(uint);
    private const int Rounds = 80;

    public static ulong Compute(ReadOnlySpan<byte> text)
    {
        const int TrailerBytes = 1 + sizeof(ulong); // The terminating 1 bit and the message length.
        var padded = new byte[(text.Length + TrailerBytes + BlockBytes - 1) / BlockBytes * BlockBytes];
        text.CopyTo(padded);
        padded[text.Length] = 0x80;
        BinaryPrimitives.WriteUInt64BigEndian(padded.AsSpan(padded.Length - sizeof(ulong)), (ulong)text.Length * 8);
        uint[] state = [0x67452301, 0xefcdab89, 0x98badcfe, 0x10325476, 0xc3d2e1f0];
        for (var block = 0; block < padded.Length; block += BlockBytes)
        {
            ProcessBlock(padded.AsSpan(block, BlockBytes), state);
        }

        return ((ulong)state[0] << 32) | state[1];
    }

    private static void ProcessBlock(ReadOnlySpan<byte> block, uint[] state)
    {
        var words = new uint[Rounds];
        for (var i = 0; i < Rounds; i++)
        {
            words[i] = i < WordsPerBlock
                ? BinaryPrimitives.ReadUInt32BigEndian(block[(i * sizeof(uint))..])
                : BitOperations.RotateLeft(words[i - 3] ^ words[i - 8] ^ words[i - 14] ^ words[i - 16], 1);
        }

        var (a, b, c, d, e) = (state[0], state[1], state[2], state[3], state[4]);
        for (var i = 0; i < Rounds; i++)
        {
            var mixed = i switch
            {
                < 20 => ((b & c) | (~b & d)) + 0x5a827999,
                < 40 => (b ^ c ^ d) + 0x6ed9eba1,
                < 60 => ((b & c) | (b & d) | (c & d)) + 0x8f1bbcdc,
                _ => (b ^ c ^ d) + 0xca62c1d6,
            };
            var first = BitOperations.RotateLeft(a, 5) + mixed + e + words[i];
            (a, b, c, d, e) = (first, a, BitOperations.RotateLeft(b, 30), c, d);
        }

        state[0] += a;
        state[1] += b;
        state[2] += c;
        state[3] += d;
        state[4] += e;
    }
}
