using System.Net;
using Netcd.LoadTest.Http;

namespace Netcd.LoadTest.Clients;

/// <summary>A recursive v2 stream watch that counts its events.</summary>
internal sealed class V2StreamWatcher(IPEndPoint server, WatcherGroup watchers) : KeepAliveConnection(server, bufferBytes: 1024), IWatcher
{
    public void Start() =>
        Open(V2RequestTemplate.BuildGet($"/v2/keys/{WatcherGroup.Directory}?wait=true&recursive=true&stream=true"));

    protected override void OnHeaders(int status) => watchers.OnEstablished(status);

    protected override void OnBody(ReadOnlySpan<byte> chunk)
    {
        for (var events = chunk.Count((byte)'\n'); events > 0; events--)
        {
            watchers.OnEvent();
        }
    }

    protected override void OnResponse(int status) => watchers.OnFailed();

    protected override void OnClosed() => watchers.OnFailed();
}
