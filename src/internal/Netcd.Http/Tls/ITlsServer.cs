using System.Collections.Immutable;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using Netcd.Platform.Tls;

namespace Netcd.Http.Tls;

/// <summary>Supplies the server's TLS settings and decides which clients to accept. Thread-safe.</summary>
public interface ITlsServer
{
    /// <summary>Starts a handshake with the current certificates.</summary>
    ServerHandshake Begin(bool offersHttp2);

    /// <summary>Checks a client after a successful handshake. Returns the reason to reject it, or null.</summary>
    ValueTask<string?> CheckAsync(X509Certificate2? client, EndPoint? from, CancellationToken cancellationToken);
}

/// <summary>One handshake. Immutable.</summary>
/// <param name="Options">The TLS options to use.</param>
/// <param name="Validation">Returns the result for the client's certificate, once it has been validated.</param>
public sealed record ServerHandshake(TlsHandshake Options, Func<ClientCertificateResult> Validation);

/// <summary>The result of validating a client certificate. Immutable.</summary>
/// <param name="Error">Why it was rejected. Null if it was accepted or not requested.</param>
public sealed record ClientCertificateResult(string? Error)
{
    /// <summary>The common names of an accepted certificate, as in <see cref="TlsPeer"/>.</summary>
    public ImmutableArray<string> CommonNames { get; init; } = [];

    /// <summary>Null if the client has sent none.</summary>
    public X509Certificate2? Certificate { get; init; }
}
