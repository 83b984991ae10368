using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Microsoft.Extensions.Logging;
using Netcd.Client.V3.Connections;
using Netcd.SharedSource.Clients;

namespace Netcd.Client.V3;

/// <summary>The endpoints, credentials and timeouts of a v3 client.</summary>
/// <remarks>To read them from configuration, bind <see cref="NetcdV3ClientSettings"/>.</remarks>
public sealed record NetcdV3ClientOptions
{
    /// <summary>
    /// Client URLs of members: <c>http://</c> or <c>https://</c>, and <c>unix://</c> or <c>unixs://</c> with the path of a socket.
    /// Default: a member on this machine.
    /// </summary>
    public IReadOnlyList<Uri> Endpoints { get; init; } = [new("http://127.0.0.1:2379")];

    /// <summary>
    /// How often to read the member list, whose client URLs are then used before <see cref="Endpoints"/>; null for never. With it, the
    /// client connects when it is created.
    /// </summary>
    public TimeSpan? AutoSyncInterval { get; init; }

    /// <summary>The user to log in as; null for none. The client logs in again whenever its token is refused.</summary>
    public string? UserName { get; init; }

    /// <summary>The password of <see cref="UserName"/>.</summary>
    public string? Password { get; init; }

    /// <summary>Returns the password at each login, in place of <see cref="Password"/>; null for none.</summary>
    /// <remarks>Sessions and watches keep trying while it throws, or returns a password that the cluster refuses.</remarks>
    public Func<CancellationToken, ValueTask<string>>? PasswordProvider { get; init; }

    /// <summary>A token to send instead of logging in, for netcdctl and the backup agent. A refusal of it is final.</summary>
    internal string? Token { get; init; }

    /// <summary>Changes each handler that makes connections, before its first use.</summary>
    internal Action<SocketsHttpHandler>? ConfigureSockets { get; init; }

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

    /// <summary>The name that member certificates must hold; null for the host of each endpoint.</summary>
    public string? ServerName { get; init; }

    /// <summary>Whether to accept any member certificate. Anyone on the network path can then read and change the traffic.</summary>
    public bool InsecureSkipTlsVerify { get; init; }

    /// <summary>How long one member may take to complete the TCP, TLS and HTTP/2 handshakes. Default 2 s.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// The timeout of a request, including its login and all failover attempts; may be infinite. Default 10 s, because a member without
    /// a quorum reports that after 7 s. Watches have no timeout.
    /// </summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// How long a watch may be silent before the client checks, with a linearizable read, that its member still serves. Default 10 s.
    /// With 1.5 s, a client that only watches leaves a frozen member within 3 s. A client that watches a lock checks at least that
    /// often, unless this is above its default. Infinite turns all health checks off, also those for calls that wait.
    /// </summary>
    public TimeSpan HealthCheckInterval { get; init; } = ProbeTiming.DefaultInterval;

    /// <summary>The silence after which a connection in use is pinged. Default 10 s; members refuse less than 5 s by default.</summary>
    public TimeSpan KeepAliveTime { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>How long to wait for the response to a ping before the connection is closed. At least 1 s; default 6 s.</summary>
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>The largest request to send; null for no limit. A larger one fails with the status ResourceExhausted.</summary>
    public int? RequestBytesMax { get; init; }

    /// <summary>The largest response to accept; null for no limit. A larger one fails in the same way, also after a write.</summary>
    public int? ResponseBytesMax { get; init; }

    /// <summary>The HTTP proxy to tunnel HTTPS through; null for none. Proxy environment variables are ignored.</summary>
    public IWebProxy? Proxy { get; init; }

    /// <summary>The clock for request timeouts, backoff and lease renewals. Default: the system clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>Creates the logger of the category <c>Netcd.Client.V3</c>; null for no log.</summary>
    public ILoggerFactory? LoggerFactory { get; init; }

    /// <summary>Called when an attempt fails at an unavailable endpoint, and when a request times out. Null for none.</summary>
    public Action<NetcdV3Exception>? OnTransientFailure { get; init; }

    /// <summary>Wraps the HTTP handler of each endpoint, for example to count or trace requests. Null for none.</summary>
    /// <remarks>It is called again when the client connects anew after a failed health check, or with new certificates.</remarks>
    public Func<HttpMessageHandler, HttpMessageHandler>? Wrap { get; init; }

    /// <summary>Parses a connection string, as <see cref="NetcdV3ClientSettings.Parse"/> describes, and reads its PEM files.</summary>
    /// <inheritdoc cref="NetcdV3ClientSettings.ToOptions" path="/exception"/>
    public static NetcdV3ClientOptions Parse(string connectionString) => NetcdV3ClientSettings.Parse(connectionString).ToOptions();

    /// <summary>Writes the members for <see cref="ToString"/>, without the password.</summary>
    private bool PrintMembers(StringBuilder builder)
    {
        var endpoints = Endpoints.Select(EndpointChannel.NameOf);
        builder.Append(CultureInfo.InvariantCulture, $"Endpoints = [{string.Join(", ", endpoints)}], UserName = {UserName}");
        return true;
    }
}
