using System.Net;

namespace Netcd.LoadTest.Servers;

/// <summary>The address of a server's plain client port, which also names the port that gRPC clients use.</summary>
/// <param name="port">The plain port.</param>
/// <param name="tlsPort">The TLS port for gRPC, or null if gRPC uses the plain one.</param>
internal sealed class BenchEndPoint(int port, int? tlsPort) : IPEndPoint(IPAddress.Loopback, port)
{
    public IPEndPoint? Tls { get; } = tlsPort is { } other ? new(IPAddress.Loopback, other) : null;

    /// <summary>Returns the address at which a gRPC client connects to a server.</summary>
    public static (IPEndPoint Address, bool IsTls) ForGrpc(IPEndPoint server) =>
        server is BenchEndPoint { Tls: { } tls } ? (tls, true) : (server, false);
}
