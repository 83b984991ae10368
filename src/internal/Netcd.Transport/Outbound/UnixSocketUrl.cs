using System.Security.Cryptography;
using System.Text;

namespace Netcd.Transport.Outbound;

/// <summary>A peer URL that names a Unix socket: <c>unix:///run/peer.sock</c>, <c>unix://host:port</c>, or <c>unixs://</c>.</summary>
/// <param name="Path">The socket file; a relative path starts at the working directory.</param>
/// <param name="Host">The name for the Host header and for TLS.</param>
/// <param name="IsSecure">Whether it speaks TLS.</param>
internal sealed record UnixSocketUrl(string Path, string Host, bool IsSecure)
{
    public static readonly HttpRequestOptionsKey<UnixSocketUrl> OptionKey = new(nameof(UnixSocketUrl));

    /// <summary>Returns null for a network address.</summary>
    public static UnixSocketUrl? From(Uri url) => url.Scheme is "unix" or "unixs" && url.OriginalString.Split("://", 2) is [_, var path]
        ? new UnixSocketUrl(path, url.Port >= 0 && !path.Contains('/') ? url.Host : "localhost", url.Scheme == "unixs")
        : null;

    /// <summary>Creates a request. Its URL has a host of its own for each socket, because connections are pooled by host.</summary>
    public HttpRequestMessage CreateRequest(HttpMethod method, string target)
    {
        var poolKey = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(Path)), 0, 16);
        var request = new HttpRequestMessage(method, new Uri($"{(IsSecure ? "https" : "http")}://{poolKey}.localhost{target}"));
        request.Headers.Host = Host;
        request.Options.Set(OptionKey, this);
        return request;
    }
}
