using System.Buffers.Binary;
using System.IO.Compression;
using Netcd.Wire;

namespace Netcd.Kubernetes.Decoding;

/// <summary>The frame in which an API server with <c>--storage-compression-config</c> stores an object (KEP-6264).</summary>
/// <remarks>
/// The magic number is followed by one byte for the algorithm, and by the CRC-32C of all other bytes, in little-endian order. The body is
/// the object as it is, or its length as a varint and then raw DEFLATE.
/// </remarks>
internal static class CompressionFrame
{
    private const int AlgorithmAt = 4;
    private const int ChecksumAt = 5;
    private const int BodyAt = 9;
    private const byte Stored = 0;
    private const byte Deflate = 1;

    /// <summary>An API server frames only what etcd would also take uncompressed.</summary>
    private const int ObjectBytesMax = 4 * 1024 * 1024;

    private const string Damaged = "damaged: invalid compression frame";

    public static bool IsFrame(ReadOnlySpan<byte> value) => value.StartsWith("\0k8s"u8);

    /// <summary>Returns the object in a frame. If there is a problem, returns the frame.</summary>
    public static ReadOnlyMemory<byte> Unpack(ReadOnlyMemory<byte> frame, out string? problem)
    {
        var bytes = frame.Span;
        problem = bytes.Length < BodyAt ? Damaged
            : bytes[AlgorithmAt] is not (Stored or Deflate) ? $"compressed with the unknown algorithm {bytes[AlgorithmAt]}"
            : Crc32C.Update(Crc32C.Update(crc: 0, bytes[..ChecksumAt]), bytes[BodyAt..])
                != BinaryPrimitives.ReadUInt32LittleEndian(bytes[ChecksumAt..]) ? Damaged
            : null;
        return problem is not null ? frame : bytes[AlgorithmAt] == Stored ? frame[BodyAt..] : Inflate(frame, out problem);
    }

    private static ReadOnlyMemory<byte> Inflate(ReadOnlyMemory<byte> frame, out string? problem)
    {
        var position = BodyAt;
        problem = !ProtoReader.TryReadVarint(frame.Span, ref position, out var length) ? Damaged
            : length > ObjectBytesMax ? DecodeBudget.TooLarge
            : null;
        if (problem is not null)
        {
            return frame;
        }

        using var stream = new DeflateStream(new MemoryStream(frame[position..].ToArray()), CompressionMode.Decompress);
        var plain = new byte[length + 1];
        try
        {
            if (stream.ReadAtLeast(plain, plain.Length, throwOnEndOfStream: false) == (int)length)
            {
                return plain.AsMemory(..^1);
            }
        }
        catch (InvalidDataException)
        {
            // It is reported like a wrong length.
        }

        problem = Damaged;
        return frame;
    }
}
