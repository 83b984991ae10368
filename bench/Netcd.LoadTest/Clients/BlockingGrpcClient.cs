using System.Net;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Servers;

namespace Netcd.LoadTest.Clients;

/// <summary>A synchronous v3 gRPC client, for setup and for fixed-rate writes.</summary>
internal sealed class BlockingGrpcClient : IPutClient, IGrpcStreamHandler
{
    private readonly byte[] _buffer = new byte[64 * 1024];
    private readonly GrpcSession _session;
    private readonly GrpcCallTemplate _template;
    private readonly Stream _stream;
    private readonly MessageCounter _messages = new();
    private int _unreadMessages;
    private int _responseBytes;
    private bool _isComplete;

    public BlockingGrpcClient(IPEndPoint server, GrpcCallTemplate template, TimeSpan timeout = default, IPAddress? localAddress = null)
    {
        (_session, _template) = (new GrpcSession(this), template);
        _stream = BenchEndPoint.Connect(
            server, isGrpc: true, timeout, localAddress is null ? null : socket => socket.Bind(new IPEndPoint(localAddress, port: 0)));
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
        Begin(key);
        return WaitForEnd();
    }

    public void Begin(int key)
    {
        (_responseBytes, _isComplete) = (0, false);
        _session.Begin(_template, key);
        Flush();
    }

    /// <inheritdoc cref="Call"/>
    public int WaitForEnd()
    {
        while (!_isComplete && TryReceive())
        {
        }

        return _isComplete ? _responseBytes : 0;
    }

    /// <summary>Waits for the next message of a stream.</summary>
    public void WaitForMessage()
    {
        while (_unreadMessages == 0)
        {
            if (_isComplete || !TryReceive())
            {
                throw new IOException("The stream has ended.");
            }
        }

        _unreadMessages--;
    }

    public void Dispose() => _stream.Dispose();

    void IGrpcStreamHandler.OnData(int stream, ReadOnlySpan<byte> chunk)
    {
        _responseBytes += chunk.Length;
        _unreadMessages += _messages.Feed(chunk);
    }

    void IGrpcStreamHandler.OnEnd(int stream, bool isReset)
    {
        _isComplete = true;
        _responseBytes = isReset ? 0 : _responseBytes;
    }

    private bool TryReceive()
    {
        var received = _stream.Read(_buffer);
        _session.Feed(_buffer.AsSpan(0, received));
        Flush();
        return received > 0;
    }

    private void Flush()
    {
        if (!_session.Output.IsEmpty)
        {
            _stream.Write(_session.Output);
            _session.ClearOutput();
        }
    }
}
