extern alias V3Client;

using System.Security.Cryptography.X509Certificates;
using V3Client::Netcd.Client.V3;

namespace Netcd.Agent;

/// <summary>The agent's client certificate, for the metric of its expiry.</summary>
internal sealed class AgentCertificate(string file, NetcdV3ClientOptions client)
{
    private X509Certificate2? _last = client.Certificate;

    /// <summary>Notices a renewal, as a new connection does.</summary>
    public IEnumerable<(string File, DateTimeOffset Expiry)> ReadExpiries()
    {
        try
        {
            _last = client.CertificateProvider?.Invoke()[0];
        }
        catch (Exception failure) when (failure is FormatException or IOException or UnauthorizedAccessException)
        {
            // A renewal is half done, and the last certificate is still in use.
        }

        return _last is { } own ? [(file, own.NotAfter.ToUniversalTime())] : [];
    }
}
