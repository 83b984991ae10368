using System.Buffers;
using System.Buffers.Binary;
using System.Text;

namespace Netcd.LoadTest.Grpc;

/// <summary>The prebuilt frames of a gRPC call. Only the stream ID and the key are patched before each send.</summary>
/// <remarks>
/// Belongs to one connection, which makes no other calls. As in a real client, the first call sends literal headers and later calls
/// send their HPACK indexes (RFC 7541).
/// </remarks>
internal sealed class GrpcCallTemplate
{
    private const int FrameHeaderBytes = 9;
    private const int MessageHeaderBytes = 5;
    private const byte EndHeaders = 4;
    private const byte EndStream = 1;

    private readonly string _method;
    private readonly byte[] _message;
    private readonly bool _isStream;
    private readonly byte[] _first;
    private readonly byte[] _later;
    private readonly int _dataBytes;
    private readonly int[] _keysFromEnd;

    /// <param name="method">The path of the gRPC method.</param>
    /// <param name="message">The request, with a <see cref="CallKey"/> placeholder for the key.</param>
    /// <param name="isStream">Whether more messages follow.</param>
    /// <param name="token">The simple token of a user, or null.</param>
    public GrpcCallTemplate(string method, ReadOnlySpan<byte> message, bool isStream = false, string? token = null)
    {
        (_method, _message, _isStream) = (method, message.ToArray(), isStream);
        var data = Frame(type: 0, isStream ? (byte)0 : EndStream, [0, .. BigEndian(message.Length), .. message]);
        byte[] literalHeaders =
        [
            0x83, 0x86, // POST, http.
            .. Header(nameIndex: 4, method),
            .. Header(nameIndex: 1, "127.0.0.1"),
            .. Header(nameIndex: 31, "application/grpc"),
            .. Header(nameIndex: 58, "netcd-load-test"),
            0x40, 2, (byte)'t', (byte)'e', 8, .. "trailers"u8,
            .. token is null ? [] : (byte[])[0x40, 5, .. "token"u8, (byte)token.Length, .. Encoding.ASCII.GetBytes(token)],
        ];
        _first = [.. Frame(type: 1, EndHeaders, literalHeaders), .. data];
        byte[] indexedHeaders = [0x83, 0x86, .. token is null ? [] : (byte[])[0xc3], 0xc2, 0xc1, 0xc0, 0xbf, 0xbe];
        _later = [.. Frame(type: 1, EndHeaders, indexedHeaders), .. data];
        _dataBytes = data.Length;
        _keysFromEnd = [.. CallKey.FindAll(data).Select(at => data.Length - at)];
    }

    public GrpcCallTemplate WithToken(string? token) => new(_method, _message, _isStream, token);

    /// <summary>Writes the frames of a call.</summary>
    public void Write(IBufferWriter<byte> output, int stream, int key)
    {
        var bytes = stream == 1 ? _first : _later;
        SetStream(bytes, stream);
        SetStream(bytes.AsSpan(bytes.Length - _dataBytes), stream);
        foreach (var fromEnd in _keysFromEnd)
        {
            CallKey.Write(bytes.AsSpan(bytes.Length - fromEnd), key);
        }

        output.Write(bytes);
    }

    /// <summary>Writes the frames of a call on a connection that also makes other calls.</summary>
    public void WriteLiteral(IBufferWriter<byte> output, int stream)
    {
        SetStream(_first, stream);
        SetStream(_first.AsSpan(_first.Length - _dataBytes), stream);
        output.Write(_first);
    }

    /// <summary>Writes an additional message on a stream.</summary>
    public static void WriteMessage(IBufferWriter<byte> output, int stream, ReadOnlySpan<byte> message)
    {
        var bytes = output.GetSpan(FrameHeaderBytes + MessageHeaderBytes + message.Length);
        bytes[..(FrameHeaderBytes + MessageHeaderBytes)].Clear();
        BinaryPrimitives.WriteInt32BigEndian(bytes, (MessageHeaderBytes + message.Length) << 8);
        SetStream(bytes, stream);
        BinaryPrimitives.WriteInt32BigEndian(bytes[(FrameHeaderBytes + 1)..], message.Length);
        message.CopyTo(bytes[(FrameHeaderBytes + MessageHeaderBytes)..]);
        output.Advance(FrameHeaderBytes + MessageHeaderBytes + message.Length);
    }

    private static void SetStream(Span<byte> frame, int stream) => BinaryPrimitives.WriteInt32BigEndian(frame[5..], stream);

    private static byte[] Frame(byte type, byte flags, ReadOnlySpan<byte> payload) =>
        [.. BigEndian(payload.Length)[1..], type, flags, 0, 0, 0, 0, .. payload];

    /// <summary>Encodes an HPACK literal header with incremental indexing, whose name is in the static table.</summary>
    private static byte[] Header(int nameIndex, string value) =>
        [(byte)(0x40 | nameIndex), (byte)value.Length, .. Encoding.ASCII.GetBytes(value)];

    private static byte[] BigEndian(int number)
    {
        var bytes = new byte[sizeof(int)];
        BinaryPrimitives.WriteInt32BigEndian(bytes, number);
        return bytes;
    }
}
