using System.Buffers;
using System.Buffers.Binary;

namespace Netcd.LoadTest.Grpc;

/// <summary>The client side of an HTTP/2 connection, without socket I/O. It advertises maximum flow-control windows.</summary>
/// <remarks>Handles only what gRPC servers send. Headers are not decoded: a failed call is one without a response message.</remarks>
internal sealed class GrpcSession(IGrpcStreamHandler handler)
{
    private const int HeaderBytes = 9;
    private const int PingBytes = 8;
    private const int WindowBytes = int.MaxValue;
    private const byte Ack = 1;
    private const byte EndStream = 1;

    private readonly ArrayBufferWriter<byte> _output = WithPreface();
    private readonly byte[] _header = new byte[HeaderBytes];
    private readonly byte[] _ping = new byte[PingBytes];
    private int _headerLength;
    private int _remaining;
    private bool _isProbing;
    private int _lastStream = -1;
    private int _consumedBytes; // Since the last WINDOW_UPDATE.

    private enum FrameType : byte
    {
        Data = 0,
        Headers = 1,
        Reset = 3,
        Settings = 4,
        Ping = 6,
        GoAway = 7,
        WindowUpdate = 8,
    }

    /// <summary>The bytes waiting to be sent.</summary>
    public ReadOnlySpan<byte> Output => _output.WrittenSpan;

    /// <summary>Whether it pings after each response, as grpc-go does to size its window.</summary>
    public bool ProbesBandwidth { get; init; }

    public bool HasSettings { get; private set; }

    public bool HasGoAway { get; private set; }

    /// <summary>Clears the output after it has been sent.</summary>
    public void ClearOutput() => _output.ResetWrittenCount();

    /// <summary>Starts a call, on a connection that uses only this template.</summary>
    /// <returns>The stream ID.</returns>
    public int Begin(GrpcCallTemplate template, int key)
    {
        template.Write(_output, _lastStream += 2, key);
        return _lastStream;
    }

    /// <summary>Starts a call, on a connection that uses several templates.</summary>
    /// <returns>The stream ID.</returns>
    public int BeginLiteral(GrpcCallTemplate template)
    {
        template.WriteLiteral(_output, _lastStream += 2);
        return _lastStream;
    }

    /// <summary>Adds a message to a stream.</summary>
    public void Write(int stream, ReadOnlySpan<byte> message) => GrpcCallTemplate.WriteMessage(_output, stream, message);

    public void Cancel(int stream)
    {
        _output.Write<byte>([0, 0, 4, (byte)FrameType.Reset, 0]);
        WriteInt32(stream);
        WriteInt32(number: 8); // CANCEL.
    }

    /// <summary>Processes received bytes.</summary>
    public void Feed(ReadOnlySpan<byte> bytes)
    {
        while (true)
        {
            if (_headerLength < HeaderBytes)
            {
                var more = bytes[..Math.Min(HeaderBytes - _headerLength, bytes.Length)];
                more.CopyTo(_header.AsSpan(_headerLength));
                _headerLength += more.Length;
                bytes = bytes[more.Length..];
                if (_headerLength < HeaderBytes)
                {
                    return;
                }

                _remaining = BinaryPrimitives.ReadInt32BigEndian(_header) >>> 8;
            }

            var chunk = bytes[..Math.Min(_remaining, bytes.Length)];
            OnPayload(chunk);
            _remaining -= chunk.Length;
            bytes = bytes[chunk.Length..];
            if (_remaining > 0)
            {
                return;
            }

            _headerLength = 0;
            OnFrameEnd();
        }
    }

    private FrameType Type => (FrameType)_header[3];

    private int Stream => BinaryPrimitives.ReadInt32BigEndian(_header.AsSpan(5));

    private static ArrayBufferWriter<byte> WithPreface()
    {
        var output = new ArrayBufferWriter<byte>();
        output.Write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8);
        output.Write<byte>([0, 0, 6, (byte)FrameType.Settings, 0, 0, 0, 0, 0, 0, 4, 0x7f, 0xff, 0xff, 0xff]); // The window of each stream.
        output.Write<byte>([0, 0, 4, (byte)FrameType.WindowUpdate, 0, 0, 0, 0, 0, 0x7f, 0xff, 0, 0]); // The connection's starts at 65,535.
        return output;
    }

    private void OnPayload(ReadOnlySpan<byte> chunk)
    {
        if (Type == FrameType.Ping)
        {
            chunk.CopyTo(_ping.AsSpan(PingBytes - _remaining));
        }
        else if (Type == FrameType.Data && !chunk.IsEmpty)
        {
            handler.OnData(Stream, chunk);
            _consumedBytes += chunk.Length;
            if (ProbesBandwidth && !_isProbing)
            {
                _isProbing = true;
                WriteHeader(FrameType.Ping, flags: 0, PingBytes);
                _output.Write<byte>([2, 4, 16, 16, 9, 14, 7, 7]);
            }

            if (_consumedBytes > WindowBytes / 2)
            {
                WriteHeader(FrameType.WindowUpdate, flags: 0, length: sizeof(int));
                WriteInt32(_consumedBytes);
                _consumedBytes = 0;
            }
        }
    }

    private void OnFrameEnd()
    {
        switch (Type)
        {
            case FrameType.Data or FrameType.Headers when (_header[4] & EndStream) != 0:
                handler.OnEnd(Stream, isReset: false);
                break;
            case FrameType.Reset:
                handler.OnEnd(Stream, isReset: true);
                break;
            case FrameType.Settings when _header[4] != Ack:
                HasSettings = true;
                WriteHeader(FrameType.Settings, Ack, length: 0);
                break;
            case FrameType.GoAway:
                HasGoAway = true;
                break;
            case FrameType.Ping when _header[4] != Ack:
                WriteHeader(FrameType.Ping, Ack, PingBytes);
                _output.Write(_ping);
                break;
            case FrameType.Ping:
                _isProbing = false;
                break;
        }
    }

    /// <summary>Writes the header of a connection-level frame (stream 0).</summary>
    private void WriteHeader(FrameType type, byte flags, byte length) => _output.Write<byte>([0, 0, length, (byte)type, flags, 0, 0, 0, 0]);

    private void WriteInt32(int number)
    {
        BinaryPrimitives.WriteInt32BigEndian(_output.GetSpan(sizeof(int)), number);
        _output.Advance(sizeof(int));
    }
}
