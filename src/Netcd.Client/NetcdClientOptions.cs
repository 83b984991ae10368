using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.SharedSource.Clients;

namespace Netcd.Client;

/// <summary>The endpoints, credentials and timeouts of a client.</summary>
public sealed record NetcdClientOptions
{
    private static readonly Uri DefaultEndpoint = new("http://127.0.0.1:2379");

    /// <summary>The request option that holds the path of a Unix socket endpoint, for handlers that <see cref="Wrap"/> adds.</summary>
    public static HttpRequestOptionsKey<string> SocketFile { get; } = new("Netcd.SocketFile");

    /// <summary>The request option that marks the client's own health checks, for handlers that <see cref="Wrap"/> adds.</summary>
    public static HttpRequestOptionsKey<bool> HealthCheck { get; } = new("Netcd.HealthCheck");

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

    /// <summary>The user to authenticate as; null to send requests as a guest.</summary>
    public string? UserName { get; init; }

    /// <summary>The password of <see cref="UserName"/>.</summary>
    public string? Password { get; init; }

    /// <summary>Returns the password, in place of <see cref="Password"/>: at first, and after each refusal. Null for none.</summary>
    public Func<CancellationToken, ValueTask<string>>? PasswordProvider { get; init; }

    /// <summary>The CAs that are trusted to sign member certificates; null to use the system trust store.</summary>
    public X509Certificate2Collection? Authorities { get; init => (field, AuthoritiesProvider) = (value, null); }

    /// <summary>Returns <see cref="Authorities"/> before each new connection; null for none. Setting those removes it.</summary>
    /// <remarks>While it throws, the last good result stays in use.</remarks>
    public Func<X509Certificate2Collection>? AuthoritiesProvider { get; init; }

    /// <summary>The client certificate, with its private key; null for none.</summary>
    public X509Certificate2? Certificate { get; init => (field, CertificateProvider) = (value, null); }

    /// <summary>The intermediate CAs between <see cref="Certificate"/> and the CA that members trust; null if there are none.</summary>
    public X509Certificate2Collection? Intermediates { get; init => (field, CertificateProvider) = (value, null); }

    /// <summary>
    /// Returns <see cref="Certificate"/>, followed by <see cref="Intermediates"/>, before each new connection; null for none. Setting
    /// either removes it.
    /// </summary>
    /// <remarks>While it throws, the last good result stays in use.</remarks>
    public Func<X509Certificate2Collection>? CertificateProvider { get; init; }

    /// <summary>The timeout for connecting to one member, capped at 90% of <see cref="RequestTimeout"/>. Default 2 s.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long one member may take to start its response, and to send each further part. Default 10 s, because a member without a
    /// quorum reports that after 7 s. Watches have no timeout.
    /// </summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How often the client checks that its member has a leader, while its watches are silent. Default 10 s. A client that reads
    /// without a quorum or waits for a lock checks at least every 1.5 s, unless this is above its default. Infinite turns all health
    /// checks off, also those for requests that wait.
    /// </summary>
    public TimeSpan HealthCheckInterval { get; init; } = ProbeTiming.DefaultInterval;

    /// <summary>The maximum backoff between a watch's attempts to reach a member. Default 5 s.</summary>
    public TimeSpan LongestBackOff { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>The path of the keys API on an endpoint. Default <c>/v2/keys</c>.</summary>
    public string KeysPath { get; init; } = "/v2/keys";

    /// <summary>The HTTP proxy to use; null for none. Proxy environment variables are ignored.</summary>
    public IWebProxy? Proxy { get; init; }

    /// <summary>The clock for timeouts and delays. Default: the system clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>
    /// Wraps or replaces the HTTP handler that makes the connections, for example to count, trace or modify requests. Null for none.
    /// </summary>
    /// <remarks>It is called again when the client connects anew to its only endpoint, or with new certificates.</remarks>
    public Func<HttpMessageHandler, HttpMessageHandler>? Wrap { get; init; }

    /// <summary>Returns a copy that trusts the CAs of a PEM or DER file, as it is at each new connection.</summary>
    /// <exception cref="FormatException">The content of the file is invalid.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public NetcdClientOptions WithCaFile(string caFile)
    {
        var files = ReloadedCertificates.OfAuthorities(caFile);
        return this with { Authorities = files.First, AuthoritiesProvider = files.Read };
    }

    /// <summary>Returns a copy with the client certificate of two PEM or DER files, as they are at each new connection.</summary>
    /// <param name="certFile">The certificate, followed by any intermediate CAs.</param>
    /// <param name="keyFile">Its private key; may be the same file.</param>
    /// <inheritdoc cref="WithCaFile" path="/exception"/>
    public NetcdClientOptions WithCertificateFiles(string certFile, string keyFile)
    {
        var files = ReloadedCertificates.OfCertificate(certFile, keyFile);
        return this with { Certificate = files.First[0], Intermediates = [.. files.First.Skip(1)], CertificateProvider = files.Read };
    }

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
