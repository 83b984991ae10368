using System.Buffers;
using System.Buffers.Binary;
using System.IO.Compression;
using Grpc.Core;

namespace Netcd.Api.V3.Rpc;

/// <summary>Decompresses request messages. The error messages are those of Go's gRPC server.</summary>
internal static class GrpcCompression
{
    /// <summary>Stops as soon as the output exceeds <paramref name="bytesMax"/>.</summary>
    public static ReadOnlyMemory<byte> Decompress(string? encoding, byte[] message, int bytesMax)
    {
        using Stream input = encoding switch
        {
            "gzip" => new GZipStream(new MemoryStream(message), CompressionMode.Decompress),
            "deflate" => new ZLibStream(new MemoryStream(message), CompressionMode.Decompress),
            null or "" or "identity" => throw Failure(StatusCode.Internal, "compressed flag set with identity or empty encoding"),
            _ => throw Failure(StatusCode.Unimplemented, $"Decompressor is not installed for grpc-encoding \"{encoding}\""),
        };
        var output = new ArrayBufferWriter<byte>();
        try
        {
            while (output.WrittenCount <= bytesMax && input.Read(output.GetSpan(sizeHint: 1024)) is > 0 and var count)
            {
                output.Advance(count);
            }
        }
        catch (InvalidDataException corrupt)
        {
            throw Failure(StatusCode.Internal, $"failed to decompress the received message: {corrupt.Message}");
        }

        // .NET treats truncated input as the end of the data, and a truncated request can still be valid protobuf.
        return output.WrittenCount > bytesMax
            ? throw Failure(StatusCode.ResourceExhausted, $"received message after decompression larger than max {bytesMax}")
            : HasTrailer(encoding, message, output.WrittenSpan) ? output.WrittenMemory
            : throw Failure(StatusCode.Internal, "failed to decompress the received message: unexpected EOF");
    }

    /// <summary>A gzip stream ends with the length of its data (RFC 1952), a zlib stream with its Adler-32 (RFC 1950).</summary>
    private static bool HasTrailer(string encoding, ReadOnlySpan<byte> message, ReadOnlySpan<byte> data) =>
        message.Length >= 8 && (encoding == "gzip"
            ? BinaryPrimitives.ReadInt32LittleEndian(message[^4..]) == data.Length
            : BinaryPrimitives.ReadUInt32BigEndian(message[^4..]) == Adler32(data));

    private static uint Adler32(ReadOnlySpan<byte> data)
    {
        const uint Modulus = 65521;
        var (low, high) = (1u, 0u);
        foreach (var value in data)
        {
            low = (low + value) % Modulus;
            high = (high + low) % Modulus;
        }

        return (high << 16) | low;
    }

    private static RpcException Failure(StatusCode code, string reason) => new(new Status(code, $"grpc: {reason}"));
}
