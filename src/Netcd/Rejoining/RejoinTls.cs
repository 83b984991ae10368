using Netcd.Configuration;
using Netcd.Host.Tls;
using Netcd.Platform.Tls;
using Netcd.SharedSource.X509;
using Netcd.Tls;
using Netcd.Transport;

namespace Netcd.Rejoining;

/// <summary>
/// The TLS client settings for the client port of the cluster being rejoined. Trusts all of this member's CAs and presents the first of
/// its certificates that allows client authentication.
/// </summary>
/// <remarks>
/// Reuses the client and peer flags, because separate flags would have to be set up during an emergency. The client certificate comes
/// first, because its CA is the one that this member's own client port trusts.
/// </remarks>
internal sealed class RejoinTls(TlsFileReloader clients, TlsFileReloader peers, TimeProvider time) : IPeerTls
{
    /// <summary>Whether this member has no CA with which to verify that a response comes from its cluster.</summary>
    public static bool SkipsVerification(TlsSettings clients, TlsSettings peers) =>
        clients.UsesAutoTls && !clients.CaFiles.Concat(peers.CaFiles).Any();

    public PeerHandshake Begin(string host)
    {
        var (client, peer) = (clients.Current, peers.Current);
        var own = new[] { client.ForDialing, peer.ForDialing }.FirstOrDefault(AllowsClientAuth);
        var material = new TlsMaterial(own, [.. client.Authorities, .. peer.Authorities], Revoked: null)
        {
            Distrusted = TrustMarks.Merge(client.Distrusted, peer.Distrusted),
        };
        var rules = new TlsPolicy { SkipsVerification = SkipsVerification(clients.Settings, peers.Settings) };
        var validator = new CertificateVerifier(rules, material, time, [host]);
        var context = new TlsContext(own, clients.Policy.Protocols, clients.Policy.CipherSuites);
        return new PeerHandshake(new TlsHandshake(context, validator) { TargetHost = host }, () => validator.Refusal);
    }

    private static bool AllowsClientAuth(TlsIdentity? own) =>
        own is not null && CertificateChecks.Allows(own.Certificate, CertificateChecks.ClientUse);
}
