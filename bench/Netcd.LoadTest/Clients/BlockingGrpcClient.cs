using System.Net;
using System.Net.Sockets;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Sockets;

namespace Netcd.LoadTest.Clients;

/// <summary>A synchronous v3 gRPC client, for setup and for fixed-rate writes.</summary>
internal sealed class BlockingGrpcClient : IPutClient, IGrpcStreamHandler
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly byte[] _buffer = new byte[64 * 1024];
    private readonly GrpcSession _session;
    private readonly GrpcCallTemplate _template;
    private readonly Stream _stream;
    private int _responseBytes;
    private bool _isComplete;

    /// <exception cref="SocketException">The connection was refused.</exception>
    public BlockingGrpcClient(IPEndPoint server, GrpcCallTemplate template)
    {
        (_session, _template) = (new GrpcSession(this), template);
        _socket.NoDelay = true;
        var (address, isTls) = BenchEndPoint.ForGrpc(server);
        _socket.Connect(address);
        _stream = isTls ? BenchTls.Authenticate(_socket) : new NetworkStream(_socket);
    }

    /// <summary>Makes one call on a new connection.</summary>
    /// <returns>The same as <see cref="Call"/>.</returns>
    public static int CallOnce(IPEndPoint server, GrpcCallTemplate template, int key = 0)
    {
        using var caller = new BlockingGrpcClient(server, template);
        return caller.Call(key);
    }

    public bool TryPut(int key)
    {
        try
        {
            return Call(key) > 0;
        }
        catch (IOException)
        {
            return false;
        }
    }

    /// <returns>The length of the response in bytes, or 0 if the call failed.</returns>
    public int Call(int key)
    {
        (_responseBytes, _isComplete) = (0, false);
        _session.Begin(_template, key);
        while (true)
        {
            if (!_session.Output.IsEmpty)
            {
                _stream.Write(_session.Output);
                _session.ClearOutput();
            }

            if (_isComplete)
            {
                return _responseBytes;
            }

            var received = _stream.Read(_buffer);
            if (received == 0)
            {
                return 0;
            }

            _session.Feed(_buffer.AsSpan(0, received));
        }
    }

    public void Dispose()
    {
        _stream.Dispose();
        _socket.Dispose();
    }

    void IGrpcStreamHandler.OnData(int stream, ReadOnlySpan<byte> chunk) => _responseBytes += chunk.Length;

    void IGrpcStreamHandler.OnEnd(int stream, bool isReset)
    {
        _isComplete = true;
        _responseBytes = isReset ? 0 : _responseBytes;
    }
}
