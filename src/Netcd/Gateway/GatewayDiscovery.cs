using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Netcd.Discovery;
using Netcd.Host.Ports;
using Netcd.Host.Tls;
using Netcd.Platform.Tls;

namespace Netcd.Gateway;

/// <summary>
/// Discovers the gateway's endpoints from a domain's SRV records. Verifies their certificates, so that a forged record cannot redirect
/// clients.
/// </summary>
/// <param name="resolver">The SRV resolver.</param>
/// <param name="domain">The name for which the members' certificates must be issued.</param>
/// <param name="trustedCas">The trusted CAs; empty for the system's.</param>
/// <param name="logger">Logs rejected endpoints.</param>
internal sealed class GatewayDiscovery(
    SrvResolver resolver, string domain, X509Certificate2Collection trustedCas, ILogger logger)
{
    private const string Service = "etcd-client";

    private static readonly TimeSpan VerifyTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns the members' client URLs; empty if none is acceptable.</summary>
    /// <param name="isInsecure">Whether to skip verification, as with <c>--insecure-discovery</c>.</param>
    public async Task<HostUrl[]> FindAsync(bool isInsecure)
    {
        var found = await resolver.FindAsync(Service, CancellationToken.None);
        if (found.Count == 0)
        {
            var missing = resolver.DescribeNotFound(Service);
            HostLog.GatewayFoundNobody(logger, missing);
        }

        if (isInsecure)
        {
            return [.. found];
        }

        var problems = await Task.WhenAll(found.Select(VerifyAsync));
        foreach (var (url, problem) in found.Zip(problems).Where(one => one.Second is not null))
        {
            HostLog.GatewayLeavesOut(logger, url, problem!);
        }

        return [.. found.Zip(problems).Where(one => one.Second is null).Select(one => one.First)];
    }

    /// <summary>Verifies an endpoint's certificate. Returns the reason for rejecting it, or null if it is valid.</summary>
    private async Task<string?> VerifyAsync(HostUrl url)
    {
        if (!url.IsSecure)
        {
            return "it is insecure (--insecure-discovery accepts it)";
        }

        var validator = new CertificateVerifier(
            new TlsPolicy(), new TlsMaterial(Own: null, trustedCas, Revoked: null), TimeProvider.System, [domain]);
        using var deadline = new CancellationTokenSource(VerifyTimeout);
        using var connection = new TcpClient();
        try
        {
            await connection.ConnectAsync(url.Host, url.Port, deadline.Token);
            var handshake = new TlsHandshake(new TlsContext(own: null, new TlsPolicy().Protocols, cipherSuites: null), validator);
            await using var tls = await (handshake with { TargetHost = domain }).ConnectAsync(connection.GetStream(), deadline.Token);
            return null;
        }
        catch (Exception failure) when (failure is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            return validator.Refusal ?? (deadline.IsCancellationRequested ? "i/o timeout" : failure.GetBaseException().Message);
        }
    }
}
