using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;

namespace Netcd.Client.Connections;

/// <summary>Supports Unix domain socket endpoints: <c>unix:///run/netcd.sock</c>, and <c>unixs://</c> for TLS.</summary>
internal static class UnixSocketEndpoint
{
    /// <summary>The value of the Host header, because a socket path has no host name.</summary>
    public const string Host = "localhost";

    private const int HashDigits = 32;

    /// <summary>Returns the socket path, or null for a network endpoint.</summary>
    public static string? PathOf(Uri endpoint)
    {
        const string Slashes = "//";
        var rest = endpoint.OriginalString[(endpoint.OriginalString.IndexOf(':', StringComparison.Ordinal) + 1)..];
        return endpoint.Scheme is not ("unix" or "unixs") ? null
            : rest.StartsWith(Slashes, StringComparison.Ordinal) ? rest[Slashes.Length..]
            : rest;
    }

    /// <summary>Returns a URL whose host is unique to the path, because the connection pool groups connections by host.</summary>
    public static string UrlOf(Uri endpoint, string path) =>
        $"{(endpoint.Scheme == "unixs" ? "https" : "http")}://"
            + $"{Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(path)))[..HashDigits].ToLowerInvariant()}.{Host}";

    public static async ValueTask<Stream> ConnectAsync(string path, CancellationToken cancellationToken)
    {
        var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        try
        {
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(path), cancellationToken).ConfigureAwait(false);
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (SocketException) when (!File.Exists(path))
        {
            socket.Dispose();
            // The system's own message refers to an address.
            throw new SocketException((int)SocketError.AddressNotAvailable, $"there is no socket file {path}");
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
