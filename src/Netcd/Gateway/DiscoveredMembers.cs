using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Logging;
using Netcd.Discovery;
using Netcd.Host.Ports;
using Netcd.Host.Tls;

namespace Netcd.Gateway;

/// <summary>Finds the members behind a gateway in the SRV records of a domain. A forged record must not lead clients elsewhere.</summary>
/// <param name="records">The records.</param>
/// <param name="domain">What the certificates of members have to be made out to.</param>
/// <param name="authorities">Authorities that their certificates are signed by; empty for those of the system.</param>
/// <param name="logger">Told of members that are left out.</param>
internal sealed class DiscoveredMembers(
    ServiceRecords records, string domain, X509Certificate2Collection authorities, ILogger logger)
{
    private const string Service = "etcd-client";

    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(5);

    /// <summary>Their client ports; empty if there are none that can be taken.</summary>
    /// <param name="takesAnybody">Whether all records count, as with <c>--insecure-discovery</c>.</param>
    public async Task<HostUrl[]> FindAsync(bool takesAnybody)
    {
        var found = await records.FindAsync(Service, CancellationToken.None);
        if (found.Count == 0)
        {
            var missing = records.Describe(Service);
            Log.GatewayFoundNobody(logger, missing);
        }

        if (takesAnybody)
        {
            return [.. found];
        }

        var problems = await Task.WhenAll(found.Select(ProblemOfAsync));
        foreach (var (place, problem) in found.Zip(problems).Where(one => one.Second is not null))
        {
            Log.GatewayLeavesOut(logger, place, problem!);
        }

        return [.. found.Zip(problems).Where(one => one.Second is null).Select(one => one.First)];
    }

    /// <summary>Why a place may belong to somebody else; null if it proves that it does not.</summary>
    private async Task<string?> ProblemOfAsync(HostUrl place)
    {
        if (!place.IsSecure)
        {
            return "it is insecure (--insecure-discovery takes it)";
        }

        var verdict = new CertificateVerifier(
            new TlsPolicy(), new TlsMaterial(Own: null, authorities, Revoked: null), TimeProvider.System, [domain]);
        using var deadline = new CancellationTokenSource(AnswerTime);
        using var connection = new TcpClient();
        try
        {
            await connection.ConnectAsync(place.Host, place.Port, deadline.Token);
            await using var tls = new SslStream(connection.GetStream());
            await tls.AuthenticateAsClientAsync(
                new SslClientAuthenticationOptions
                {
                    TargetHost = domain,
                    EnabledSslProtocols = new TlsPolicy().Protocols,
                    CertificateChainPolicy = verdict.Policy,
                    RemoteCertificateValidationCallback = verdict.Verify,
                },
                deadline.Token);
            return null;
        }
        catch (Exception failure) when (failure is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            return verdict.Refusal ?? (deadline.IsCancellationRequested ? "i/o timeout" : failure.Message);
        }
    }
}
