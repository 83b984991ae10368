using System.Buffers.Text;
using System.Globalization;
using System.Net;
using System.Text;
using Netcd.LoadTest.Http;

namespace Netcd.LoadTest.Clients;

/// <summary>A v2 long-poll watch. It requests each next event by index, so it misses none.</summary>
internal sealed class V2LongPollWatcher(IPEndPoint server, WatcherGroup watchers, ulong firstIndex)
    : KeepAliveConnection(server, bufferBytes: 2048), IWatcher
{
    private readonly byte[] _body = new byte[2048];
    private int _bodyLength;
    private bool _isEstablished;

    public void Start() => Open(Request(firstIndex));

    protected override void OnHeaders(int status)
    {
        if (!_isEstablished || status / 100 != 2)
        {
            _isEstablished = true;
            watchers.OnEstablished(status);
        }
    }

    protected override void OnBody(ReadOnlySpan<byte> chunk)
    {
        chunk[..Math.Min(chunk.Length, _body.Length - _bodyLength)].CopyTo(_body.AsSpan(_bodyLength));
        _bodyLength += chunk.Length;
    }

    protected override void OnResponse(int status)
    {
        var index = ModifiedIndex();
        _bodyLength = 0;
        Send(Request(index + 1));
        watchers.OnEvent();
    }

    protected override void OnClosed() => watchers.OnFailed();

    private ulong ModifiedIndex()
    {
        var name = "\"modifiedIndex\":"u8;
        var body = _body.AsSpan(0, Math.Min(_bodyLength, _body.Length));
        return Utf8Parser.TryParse(body[(body.IndexOf(name) + name.Length)..], out ulong index, out _)
            ? index
            : throw new InvalidDataException($"An event without index: {Encoding.ASCII.GetString(body)}");
    }

    private static byte[] Request(ulong index) => V2RequestTemplate.BuildGet(string.Create(
        CultureInfo.InvariantCulture, $"/v2/keys/{WatcherGroup.Directory}?wait=true&recursive=true&waitIndex={index}"));
}
