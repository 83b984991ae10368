using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Netcd.Client;

/// <summary>How a cluster is reached, and how patiently.</summary>
public sealed record NetcdClientOptions
{
    private static readonly Uri DefaultEndpoint = new("http://127.0.0.1:2379");

    /// <summary>Under this key a request to a socket file has its path, for handlers that <see cref="Wrap"/> adds.</summary>
    public static HttpRequestOptionsKey<string> SocketFile { get; } = new("Netcd.SocketFile");

    /// <summary>
    /// Client URLs of members, such as <c>http://10.0.0.1:2379</c>, or <c>unix:///run/netcd.sock</c> for a socket file of this machine.
    /// Default: a member on this machine. Endpoints that are appended to the default replace it.
    /// </summary>
    public IReadOnlyList<Uri> Endpoints
    {
        get;

        // The configuration binder appends to the list that it finds here.
        init => field = value is [var first, _, ..] && ReferenceEquals(first, DefaultEndpoint) ? [.. value.Skip(1)] : value;
    } = [DefaultEndpoint];

    /// <summary>The user in whose name requests are made; null to make them as a guest.</summary>
    public string? UserName { get; init; }

    /// <summary>The password of <see cref="UserName"/>.</summary>
    public string? Password { get; init; }

    /// <summary>The authorities that may have signed the certificates of members; null for those that the machine trusts.</summary>
    public X509Certificate2Collection? Authorities { get; init; }

    /// <summary>The certificate that is shown to members, with its private key; null for none.</summary>
    public X509Certificate2? Certificate { get; init; }

    /// <summary>The authorities between <see cref="Certificate"/> and the one that members know; null if there are none.</summary>
    public X509Certificate2Collection? Intermediates { get; init; }

    /// <summary>How long a connection to one member may take to be made: at most nine tenths of <see cref="RequestTimeout"/>. Default 2 s.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long one member may take to begin its answer, and to go on with it. Default 10 s: a member without a quorum says so
    /// after 7 s itself. Watches wait without end.
    /// </summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The longest pause between two attempts of a watch to reach any member. Default 5 s.</summary>
    public TimeSpan LongestBackOff { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Where the keys API is below an endpoint. Default <c>/v2/keys</c>.</summary>
    public string KeysPath { get; init; } = "/v2/keys";

    /// <summary>An HTTP proxy to go through; null for none, whatever the environment says.</summary>
    public IWebProxy? Proxy { get; init; }

    /// <summary>The clock that time-outs and pauses go by. Default: the system's.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>
    /// Puts handlers of your own, which count, trace or change requests, around the one that makes the connections; or replaces
    /// it. Null for none.
    /// </summary>
    public Func<HttpMessageHandler, HttpMessageHandler>? Wrap { get; init; }

    /// <summary>Writes the members for <see cref="ToString"/>, without passwords.</summary>
    private bool PrintMembers(StringBuilder builder)
    {
        var endpoints = Endpoints.Select(url => url is { IsAbsoluteUri: true, UserInfo.Length: > 0 }
            ? url.GetComponents(UriComponents.SchemeAndServer | UriComponents.Path, UriFormat.UriEscaped)
            : url.OriginalString);
        builder.Append(
            CultureInfo.InvariantCulture,
            $"Endpoints = [{string.Join(", ", endpoints)}], UserName = {UserName}, Password = {(Password is null ? "" : "***")}, "
            + $"Certificate = {Certificate?.Subject}, ConnectTimeout = {ConnectTimeout}, RequestTimeout = {RequestTimeout}, "
            + $"LongestBackOff = {LongestBackOff}, KeysPath = {KeysPath}");
        return true;
    }
}
