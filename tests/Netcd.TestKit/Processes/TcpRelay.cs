using System.Net;
using System.Net.Sockets;

namespace Netcd.TestKit.Processes;

/// <summary>A TCP proxy that a test can cut and restore.</summary>
public sealed class TcpRelay : IDisposable
{
    private readonly int _port = FreePorts.Take();
    private readonly int _target;
    private readonly List<TcpClient> _open = [];
    private TcpListener _listener;
    private Task _accepting;

    public TcpRelay(int target)
    {
        _target = target;
        (_listener, _accepting) = Listen();
    }

    public string Url => $"http://127.0.0.1:{_port}";

    /// <summary>Closes all connections and refuses new ones until <see cref="Restore"/> is called.</summary>
    public async Task CutAsync()
    {
        _listener.Dispose();
        await _accepting;
        lock (_open)
        {
            _open.ForEach(client => client.Dispose());
            _open.Clear();
        }
    }

    public void Restore() => (_listener, _accepting) = Listen();

    public void Dispose() => CutAsync().GetAwaiter().GetResult();

    private (TcpListener Listener, Task Accepting) Listen()
    {
        var listener = new TcpListener(IPAddress.Loopback, _port);
        listener.Start();
        return (listener, AcceptAsync(listener));
    }

    private async Task AcceptAsync(TcpListener listener)
    {
        try
        {
            while (true)
            {
                var client = await listener.AcceptTcpClientAsync();
                var server = new TcpClient();
                lock (_open)
                {
                    _open.AddRange([client, server]);
                }

                await server.ConnectAsync(IPAddress.Loopback, _target);
                _ = Task.WhenAll(PumpAsync(client, server), PumpAsync(server, client)); // They complete when their connections close.
            }
        }
        catch (Exception exception) when (exception is SocketException or ObjectDisposedException)
        {
        }
    }

    private static async Task PumpAsync(TcpClient from, TcpClient to)
    {
        try
        {
            await from.GetStream().CopyToAsync(to.GetStream());
        }
        catch (Exception exception) when (exception is IOException or ObjectDisposedException or InvalidOperationException)
        {
        }

        from.Dispose();
        to.Dispose();
    }
}
