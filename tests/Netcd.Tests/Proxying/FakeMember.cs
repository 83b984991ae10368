using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Netcd.Tests.Proxying;

/// <summary>A fake member that records requests, and sends a fixed response or closes the connection.</summary>
internal sealed class FakeMember : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, port: 0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly string? _response;
    private readonly Task _accepting;

    /// <param name="response">
    /// The response bytes in Latin-1. Null closes the connection after the request is read; empty sends nothing.
    /// </param>
    public FakeMember(string? response)
    {
        _response = response;
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public string Url => $"http://{_listener.LocalEndpoint}";

    /// <summary>The requests received, one item each: the head and the body, as far as they arrived in one read.</summary>
    public ConcurrentQueue<string> Requests { get; } = [];

    /// <summary>The number of connections closed by the proxy.</summary>
    public int ClosedCount { get; private set; }

    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _accepting; // It may be about to accept the next connection.
        _listener.Stop();
        _stopping.Dispose();
    }

    private async Task AcceptAsync()
    {
        var serving = new List<Task>();
        try
        {
            while (true)
            {
                serving.Add(ServeAsync(await _listener.AcceptTcpClientAsync(_stopping.Token)));
            }
        }
        catch (OperationCanceledException)
        {
            await Task.WhenAll(serving);
        }
    }

    private async Task ServeAsync(TcpClient client)
    {
        using (client)
        {
            var buffer = new byte[64 * 1024];
            try
            {
                while (await client.GetStream().ReadAsync(buffer, _stopping.Token) is > 0 and var bytes)
                {
                    Requests.Enqueue(Encoding.Latin1.GetString(buffer, index: 0, bytes));
                    if (_response is null)
                    {
                        return;
                    }

                    await client.GetStream().WriteAsync(Encoding.Latin1.GetBytes(_response), _stopping.Token);
                }

                ClosedCount++;
            }
            catch (Exception end) when (end is OperationCanceledException or IOException)
            {
                // The test is over, or the proxy aborted the connection.
                ClosedCount++;
            }
        }
    }
}
