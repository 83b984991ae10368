using System.Buffers.Binary;
using System.Net;
using System.Runtime.InteropServices;
using Netcd.LoadTest.Grpc;

namespace Netcd.LoadTest.Workloads.Crowd;

/// <summary>A gRPC connection over mutual TLS that is dialed again as grpc-go does it. It resumes no TLS session, like Go.</summary>
/// <remarks>
/// An attempt has 20 s. After a failure it tries the next member, and after all three it backs off: 1 s, times 1.6, with jitter.
/// </remarks>
internal abstract class RetryingConnection : IGrpcStreamHandler
{
    private const double ConnectSeconds = 20;
    private const int MessageHeaderBytes = 5;
    private const int WantsRead = 2, WantsWrite = 3;

    private readonly EventLoop _loop;
    private readonly IReadOnlyList<IPEndPoint> _members;
    private readonly nint _context;
    private readonly int _number;
    private readonly Dictionary<int, List<byte>> _partialMessages = [];
    private GrpcSession? _session; // Null until the handshake is done.
    private nint _tls;
    private int _socket = -1;
    private int _member;
    private int _failures;
    private double _dueAt; // Of the next attempt, or of the end of this one.

    /// <summary>Call it within the loop. The first tick dials.</summary>
    protected RetryingConnection(EventLoop loop, IReadOnlyList<IPEndPoint> members, nint context)
    {
        (_loop, _members, _context) = (loop, members, context);
        _member = _number = loop.Add(this);
    }

    /// <summary>Whether the server has sent its settings.</summary>
    public bool IsConnected { get; private set; }

    /// <inheritdoc cref="GrpcSession.ProbesBandwidth"/>
    protected virtual bool ProbesBandwidth => false;

    /// <summary>Closes the connection, and dials the member that it dialed first.</summary>
    public void Reconnect()
    {
        Close();
        (_member, _failures) = (_number, 0);
        Dial();
    }

    public void Tick(double now)
    {
        if (!IsConnected && now >= _dueAt)
        {
            (_socket < 0 ? (Action)Dial : Fail)();
        }

        OnTick(now);
        Flush();
    }

    public void OnSocketReady()
    {
        if (_socket < 0 || (_session is null && !TryFinishHandshake()))
        {
            return;
        }

        do
        {
            var length = Native.Read(_tls, _loop.ReadBuffer, _loop.ReadBuffer.Length);
            _session!.Feed(_loop.ReadBuffer.AsSpan(0, Math.Max(length, 0)));
            if (_session.HasGoAway || (length <= 0 && Native.GetError(_tls, length) != WantsRead))
            {
                Fail();
                return;
            }

            if (length <= 0)
            {
                break;
            }
        }
        while (Native.HasPending(_tls) != 0);

        if (!IsConnected && _session.HasSettings)
        {
            (IsConnected, _failures) = (true, 0);
            OnTick(EventLoop.Now);
        }

        Flush();
    }

    void IGrpcStreamHandler.OnData(int stream, ReadOnlySpan<byte> chunk)
    {
        if (_partialMessages.Remove(stream, out var partial))
        {
            partial.AddRange(chunk);
            chunk = CollectionsMarshal.AsSpan(partial);
        }

        while (chunk.Length >= MessageHeaderBytes
            && MessageHeaderBytes + BinaryPrimitives.ReadInt32BigEndian(chunk[1..]) is var end && end <= chunk.Length)
        {
            OnMessage(stream, chunk[MessageHeaderBytes..end]);
            chunk = chunk[end..];
        }

        if (!chunk.IsEmpty)
        {
            _partialMessages[stream] = partial?.Count == chunk.Length ? partial : [.. chunk];
        }
    }

    public abstract void OnEnd(int stream, bool isReset);

    /// <summary>Also called while it is not connected.</summary>
    protected abstract void OnTick(double now);

    protected abstract void OnMessage(int stream, ReadOnlySpan<byte> message);

    /// <summary>All its streams have ended.</summary>
    protected abstract void OnDisconnected();

    /// <summary>Starts a call, and returns its stream.</summary>
    protected int Begin(string method, ReadOnlySpan<byte> message, bool isStream = false) =>
        _session!.BeginLiteral(new GrpcCallTemplate($"/etcdserverpb.{method}", message, isStream));

    protected void Send(int stream, ReadOnlySpan<byte> message) => _session!.Write(stream, message);

    protected void Cancel(int stream) => _session!.Cancel(stream);

    /// <summary>What the socket does not take goes with the next tick.</summary>
    protected void Flush()
    {
        if (_session is { Output.IsEmpty: false })
        {
            var result = Native.Write(_tls, _session.Output, _session.Output.Length);
            if (result > 0)
            {
                _session.ClearOutput();
            }
            else if (Native.GetError(_tls, result) != WantsWrite)
            {
                Fail();
            }
        }
    }

    private void Dial()
    {
        const int NonBlockingStream = 1 | 0x800 | 0x80000, Tcp = 6, NoDelay = 1;
        _socket = Native.Socket(family: 2, NonBlockingStream, Tcp);
        if (_socket < 0)
        {
            throw new IOException($"The crowd has no socket: {Marshal.GetLastPInvokeErrorMessage()}. Raise ulimit -n.");
        }

        var address = _members[_member % _members.Count].Serialize();
        _ = Native.SetOption(_socket, Tcp, NoDelay, value: 1, sizeof(int));
        _ = Native.Connect(_socket, address.Buffer.Span, address.Size); // The handshake finds a failure.
        (_tls, _dueAt) = (Native.NewTls(_context), EventLoop.Now + ConnectSeconds);
        _ = Native.SetSocket(_tls, _socket);
        _loop.WatchHandshake(_socket, _number, Native.Writable, isNew: true);
    }

    private bool TryFinishHandshake()
    {
        var result = Native.Handshake(_tls);
        var error = result == 1 ? 0 : Native.GetError(_tls, result);
        if (error is not (0 or WantsRead or WantsWrite))
        {
            Fail();
            return false;
        }

        if (result != 1)
        {
            _loop.WatchHandshake(_socket, _number, error == WantsWrite ? Native.Writable : Native.Readable, isNew: false);
            return false;
        }

        _loop.EndHandshake(_socket, _number);
        _session = new GrpcSession(this) { ProbesBandwidth = ProbesBandwidth };
        return true;
    }

    private void Fail()
    {
        _failures += IsConnected ? 0 : 1;
        _member++;
        Close();
        var rounds = Math.DivRem(_failures, _members.Count, out var inRound);
        _dueAt = rounds == 0 || inRound > 0
            ? 0
            : EventLoop.Now + (Math.Min(Math.Pow(1.6, rounds - 1), 120) * (0.8 + (0.4 * Random.Shared.NextDouble())));
    }

    public void Close()
    {
        if (_socket >= 0)
        {
            Native.FreeTls(_tls);
            Native.ClearErrors();
            _ = Native.Close(_socket);
        }

        (_socket, _session) = (-1, null);
        _partialMessages.Clear();
        if (IsConnected)
        {
            IsConnected = false;
            OnDisconnected();
        }
    }
}
