using System.Net.Security;
using Netcd.Transport;

namespace Netcd.Tls;

/// <summary>The client's end of TLS, towards the other members. Thread-safe.</summary>
/// <param name="files">Certificates.</param>
/// <param name="time">Tells whether they are valid.</param>
/// <param name="names">What those of members have to be made out to; null for the host that is dialed.</param>
internal sealed class PeerTls(TlsFiles files, TimeProvider time, MemberNames? names = null) : IPeerTls
{
    public PeerHandshake Begin(string host)
    {
        var material = files.Current;
        var expected = names?.At(host) ?? [host];
        var verdict = new CertificateVerdict(files.Policy, material, time, expected);
        return new PeerHandshake(
            new SslClientAuthenticationOptions
            {
                TargetHost = expected[0],
                ClientCertificateContext = material.Own,
                EnabledSslProtocols = files.Policy.Protocols,
                CipherSuitesPolicy = files.Policy.CipherSuites,
                CertificateChainPolicy = verdict.Policy,
                RemoteCertificateValidationCallback = verdict.Judge,
                AllowRenegotiation = false,
                ApplicationProtocols = null, // etcd's peer port offers HTTP/2 only, and answers HTTP/1.1 without any.
            },
            () => verdict.Refusal);
    }
}
