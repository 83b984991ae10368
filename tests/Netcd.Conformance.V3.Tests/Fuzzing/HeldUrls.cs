using System.Net;
using System.Net.Sockets;
using System.Text;
using Netcd.TestKit.Fuzzing;
using Netcd.TestKit.Processes;

namespace Netcd.Conformance.V3.Tests.Fuzzing;

/// <summary>Peer URLs on ports that the test holds. A member dials the URLs that it is given, so it must get no others.</summary>
internal sealed class HeldUrls : IDisposable
{
    private readonly Socket[] _sockets = [Bind(), Bind(), Bind()];

    public string Pick(Random random) => UrlOf(_sockets[random.Next(_sockets.Length)]);

    /// <summary>Checks that a protobuf or JSON text has no scheme and no escape outside of whole, held URLs.</summary>
    public bool AreTheOnlyOnesIn(string request)
    {
        foreach (var url in _sockets.Select(UrlOf))
        {
            foreach (var delimited in (string[])[$"\"{url}\"", Field(number: 1, url), Field(number: 2, url)])
            {
                request = request.Replace(delimited, " ", StringComparison.Ordinal);
            }
        }

        return !((string[])["http", "unix", "\\"]).Any(part => request.Contains(part, StringComparison.OrdinalIgnoreCase));
    }

    public void Dispose() => Array.ForEach(_sockets, static socket => socket.Dispose());

    private static string Field(int number, string url) =>
        Encoding.Latin1.GetString(ProtoMutation.Bytes(number, Encoding.ASCII.GetBytes(url)));

    private static string UrlOf(Socket socket) => $"http://{socket.LocalEndPoint}";

    /// <summary>Does not listen, so that a dial is refused at once.</summary>
    private static Socket Bind()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, FreePorts.Take()));
        return socket;
    }
}
