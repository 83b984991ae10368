using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Netcd.TestKit.Certificates;
using Netcd.Transport.Outbound;

namespace Netcd.Transport.Tests;

/// <summary>The failure of an established TLS stream is described by its cause.</summary>
public sealed class BrokenTlsTests : IDisposable
{
    private readonly CertificateFolder _tls = new();

    public void Dispose() => _tls.Dispose();

    [Theory]
    [InlineData(23, "local error: tls: bad record MAC")] // The type of a record with data.
    [InlineData(99, "tls: received bytes that are no TLS record")]
    public async Task Foreign_bytes_in_a_stream_are_named(byte type, string reason)
    {
        using var listener = new TcpListener(IPAddress.Loopback, port: 0);
        listener.Start();
        using var near = new TcpClient();
        await near.ConnectAsync((IPEndPoint)listener.LocalEndpoint);
        using var far = await listener.AcceptTcpClientAsync();
        using var certificate = X509Certificate2.CreateFromPemFile(_tls.Good.CertFile, _tls.Good.KeyFile);
        await using var client = new SslStream(near.GetStream());
        await using var server = new SslStream(far.GetStream());
        var options = _tls.Authority.ClientOptions(_tls.Good);
        options.TargetHost = "127.0.0.1";
        await Task.WhenAll(server.AuthenticateAsServerAsync(certificate), client.AuthenticateAsClientAsync(options));

        await far.GetStream().WriteAsync((byte[])[type, 3, 3, 0, 32, .. new byte[32]]);
        far.Client.Shutdown(SocketShutdown.Send);

        var failure = await Assert.ThrowsAnyAsync<IOException>(() => client.ReadExactlyAsync(new byte[1]).AsTask());
        Assert.Equal(
            $"{reason}; something on the way to peer:2380, such as a proxy or a network card, loses or changes bytes",
            PeerFailures.Classify(failure, new Uri("https://peer:2380")).ToString());
    }
}
