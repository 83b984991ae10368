using System.Net;
using System.Net.Sockets;

namespace Netcd.TestKit.Processes;

/// <summary>A port that neither accepts nor refuses connections, like a host that has lost power or its network.</summary>
public sealed class BlackHoleHost : IDisposable
{
    private readonly List<Socket> _sockets = [];

    private BlackHoleHost(int port) => Url = $"http://127.0.0.1:{port}";

    public string Url { get; }

    /// <remarks>The kernel drops connection attempts to a port whose accept queue is full.</remarks>
    public static async Task<BlackHoleHost> StartAsync()
    {
        const int ConnectionsMax = 4;
        var address = new IPEndPoint(IPAddress.Loopback, FreePorts.Take());
        var host = new BlackHoleHost(address.Port);
        var listener = host.AddSocket();
        listener.Bind(address);
        listener.Listen(backlog: 0);
        await Task.WhenAny(Enumerable.Range(0, ConnectionsMax).Select(_ => host.AddSocket().ConnectAsync(address)));
        return host;
    }

    public void Dispose() => _sockets.ForEach(socket => socket.Dispose());

    private Socket AddSocket()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        _sockets.Add(socket);
        return socket;
    }
}
