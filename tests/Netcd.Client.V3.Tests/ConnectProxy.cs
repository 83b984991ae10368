using System.Net;
using System.Net.Sockets;
using Netcd.TestKit.Processes;

namespace Netcd.Client.V3.Tests;

/// <summary>An HTTP proxy for one tunnel. Whatever host is requested, it connects to one port of this machine.</summary>
internal sealed class ConnectProxy : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, FreePorts.Take());
    private readonly TcpClient _server = new();

    public ConnectProxy(int target)
    {
        _listener.Start();
        _ = TunnelAsync(target);
    }

    public string Url => $"http://{_listener.LocalEndpoint}";

    public string? RequestLine { get; private set; }

    public void Dispose()
    {
        _listener.Dispose();
        _server.Dispose();
    }

    private async Task TunnelAsync(int target)
    {
        using var client = await _listener.AcceptTcpClientAsync();
        using var head = new StreamReader(client.GetStream());
        RequestLine = await head.ReadLineAsync();
        while (await head.ReadLineAsync() is { Length: > 0 })
        {
        }

        await _server.ConnectAsync(IPAddress.Loopback, target);
        await client.GetStream().WriteAsync("HTTP/1.1 200 OK\r\n\r\n"u8.ToArray());
        await Task.WhenAny(client.GetStream().CopyToAsync(_server.GetStream()), _server.GetStream().CopyToAsync(client.GetStream()));
    }
}
