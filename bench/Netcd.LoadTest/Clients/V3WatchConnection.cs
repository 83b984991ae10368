using System.Net;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Servers;
using Netcd.LoadTest.Sockets;

namespace Netcd.LoadTest.Clients;

/// <summary>A v3 watch stream with several watches on one prefix. It counts their events.</summary>
internal sealed class V3WatchConnection : ReceivingSocket, IWatcher, IGrpcStreamHandler
{
    private const int StatusOk = 200;
    private const int MaxPendingCreates = 100; // Small enough to fit any server's flow-control window.

    private readonly WatcherGroup _watchers;
    private readonly GrpcSession _session;
    private readonly MessageCounter _messages = new();
    private readonly int _watchCount;
    private int _requested = 1;
    private int _created;

    public V3WatchConnection(IPEndPoint server, WatcherGroup watchers, int watchCount)
        : base(BenchEndPoint.ForGrpc(server), bufferBytes: 16 * 1024)
    {
        (_watchers, _watchCount) = (watchers, watchCount);
        _session = new GrpcSession(this);
    }

    public void Start()
    {
        var stream = _session.Begin(V3CallTemplates.Watch(WatcherGroup.Directory), key: 0);
        while (_requested < Math.Min(_watchCount, MaxPendingCreates))
        {
            RequestWatch(stream);
        }

        var first = _session.Output.ToArray(); // Copy: a response may be handled while this is still being sent.
        _session.ClearOutput();
        Open(first);
    }

    void IGrpcStreamHandler.OnData(int stream, ReadOnlySpan<byte> chunk)
    {
        for (var messages = _messages.Feed(chunk); messages > 0; messages--)
        {
            if (_created == _watchCount)
            {
                _watchers.OnEvent();
                continue;
            }

            _created++;
            _watchers.OnEstablished(StatusOk);
            if (_requested < _watchCount)
            {
                RequestWatch(stream);
            }
        }
    }

    void IGrpcStreamHandler.OnEnd(int stream, bool isReset) => _watchers.OnFailed();

    protected override void OnReceived(ReadOnlySpan<byte> bytes)
    {
        _session.Feed(bytes);
        if (!_session.Output.IsEmpty)
        {
            Send(_session.Output);
            _session.ClearOutput();
        }
    }

    protected override void OnClosed() => _watchers.OnFailed();

    private void RequestWatch(int stream)
    {
        _requested++;
        _session.Write(stream, V3CallTemplates.AddWatch(WatcherGroup.Directory));
    }
}
