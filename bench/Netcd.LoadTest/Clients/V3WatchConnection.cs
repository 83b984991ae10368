using System.Net;
using Netcd.LoadTest.Grpc;
using Netcd.LoadTest.Sockets;

namespace Netcd.LoadTest.Clients;

/// <summary>A v3 watch stream with several watches on one prefix. It counts their events.</summary>
internal sealed class V3WatchConnection(IPEndPoint server, WatcherGroup watchers, int watchCount)
    : GrpcConnection(server, bufferBytes: 16 * 1024), IWatcher
{
    private const int StatusOk = 200;
    private const int MaxPendingCreates = 100; // Small enough to fit any server's flow-control window.

    private readonly MessageCounter _messages = new();
    private int _requested = 1;
    private int _created;

    public void Start()
    {
        var stream = Session.Begin(V3CallTemplates.Watch(WatcherGroup.Directory), key: 0);
        while (_requested < Math.Min(watchCount, MaxPendingCreates))
        {
            RequestWatch(stream);
        }

        Open();
    }

    public override void OnData(int stream, ReadOnlySpan<byte> chunk)
    {
        for (var messages = _messages.Feed(chunk); messages > 0; messages--)
        {
            if (_created == watchCount)
            {
                watchers.OnEvent();
                continue;
            }

            _created++;
            watchers.OnEstablished(StatusOk);
            if (_requested < watchCount)
            {
                RequestWatch(stream);
            }
        }
    }

    public override void OnEnd(int stream, bool isReset) => watchers.OnFailed();

    protected override void OnClosed() => watchers.OnFailed();

    private void RequestWatch(int stream)
    {
        _requested++;
        Session.Write(stream, V3CallTemplates.AddWatch(WatcherGroup.Directory));
    }
}
