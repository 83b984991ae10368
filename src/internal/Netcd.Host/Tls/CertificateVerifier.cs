using System.Security.Cryptography.X509Certificates;
using Netcd.Http.Tls;
using Netcd.Platform.Tls;
using Netcd.SharedSource.X509;
using Org.BouncyCastle.Math.EC.Rfc8032;

namespace Netcd.Host.Tls;

/// <summary>Verifies the remote certificate in one handshake, with Go's rules and error texts.</summary>
/// <param name="rules">The requirements besides a CA's signature.</param>
/// <param name="material">The CAs and the revoked serial numbers.</param>
/// <param name="time">The clock for the validity period.</param>
/// <param name="hosts">The server's certificate must match one of these names; null to verify a client.</param>
public sealed class CertificateVerifier(TlsPolicy rules, TlsMaterial material, TimeProvider time, string[]? hosts) : ICertificateVerifier
{
    private readonly TrustedCas _trusted = new(
        material.TrustsSystem ? null : material.Authorities, hosts is null ? CertificateChecks.ClientUse : CertificateChecks.ServerUse,
        VerifyEd25519)
    { Distrusted = material.Distrusted ?? MarkedCas.FindDistrusted(material.Authorities) };

    /// <summary>Why the certificate was rejected; null if it was not.</summary>
    public string? Refusal { get; private set; }

    /// <summary>The result for a client's certificate.</summary>
    public ClientCertificateResult OnClient { get; private set; } = new(Error: null);

    /// <summary>The policy for building the chain.</summary>
    public X509ChainPolicy Policy => _trusted.Policy;

    /// <summary>The clients that have passed with the same rules and material; null to verify each anew.</summary>
    internal VerifiedClients? Verified { get; init; }

    public CertificateVerdict Verify(X509Certificate2? certificate, X509Certificate2Collection sent, X509Chain? chain)
    {
        var digest = certificate is null || Verified is null ? "" : VerifiedClients.DigestOf(certificate, sent);
        if (Verified?.Find(digest, time.GetUtcNow()) is { } names)
        {
            Refusal = null;
            OnClient = new ClientCertificateResult(Error: null) { CommonNames = names, Certificate = certificate };
            return CertificateVerdict.Valid;
        }

        var path = certificate is not null
            ? FindPath(certificate, sent, chain)
            : CertificatePath.Refused("tls: client didn't provide a certificate");
        Refusal = path.Problem;
        if (Refusal is not null && hosts is null && certificate is not null)
        {
            Refusal = $"tls: failed to verify client certificate: {Refusal}";
        }

        OnClient = new ClientCertificateResult(Refusal)
        {
            CommonNames = [.. path.Certificates.Select(static one => CertificateNames.CommonNameOf(one) ?? "")],
            Certificate = certificate,
        };
        if (path.Problem is not { } problem)
        {
            Verified?.Add(digest, path.Certificates, OnClient.CommonNames);
            return CertificateVerdict.Valid;
        }

        return problem.StartsWith(PathSearch.UnknownAuthority, StringComparison.Ordinal) ? CertificateVerdict.UnknownCa
            : problem.StartsWith(CertificateChecks.OutOfDate, StringComparison.Ordinal) ? CertificateVerdict.Expired
            : CertificateVerdict.Bad;
    }

    internal static bool VerifyEd25519(byte[] publicKey, byte[] data, byte[] signature) =>
        publicKey.Length == Ed25519.PublicKeySize && signature.Length == Ed25519.SignatureSize
        && Ed25519.Verify(signature, sigOff: 0, publicKey, pkOff: 0, data, mOff: 0, data.Length);

    private CertificatePath FindPath(X509Certificate2 certificate, X509Certificate2Collection sent, X509Chain? chain)
    {
        if (rules.SkipsVerification)
        {
            return new CertificatePath([certificate], Problem: null);
        }

        var path = _trusted.FindPath(certificate, sent, chain, time.GetUtcNow());
        path = hosts is null && path.Problem is null ? _trusted.AddTrustedIssuers(path) : path;
        var problem = path.Problem ?? FindNameProblem(path) ?? (hosts is null ? FindRevoked(path, sent: [certificate, .. sent]) : null);
        return problem is null ? path : CertificatePath.Refused(problem);
    }

    private string? FindNameProblem(CertificatePath path)
    {
        if (hosts is not null && !hosts.Any(host => IsValidFor(path, host)))
        {
            return $"x509: certificate is not valid for {string.Join(" or ", hosts)}";
        }

        var commonName = CertificateNames.CommonNameOf(path.Certificates[0]);
        if (rules.AllowedCommonNames.Count > 0 && (commonName is not { Length: > 0 } || !rules.AllowedCommonNames.Contains(commonName)))
        {
            return $"CommonName authentication failed: it is {commonName ?? "none"}, not {string.Join(" or ", rules.AllowedCommonNames)}";
        }

        return rules.AllowedHostnames.Count > 0 && !rules.AllowedHostnames.Any(host => IsValidFor(path, host))
            ? $"client certificate authentication failed: it is not valid for {string.Join(" or ", rules.AllowedHostnames)}"
            : null;
    }

    /// <summary>
    /// etcd refuses whatever was sent with a listed serial number. A trusted intermediate that its issuer has revoked is refused too, but
    /// no CA that only shares the number.
    /// </summary>
    private string? FindRevoked(CertificatePath path, X509Certificate2[] sent)
    {
        var revoked = material.Revoked is not { } issuers ? null : sent.Concat(path.Certificates).FirstOrDefault(
            one => issuers[CertificateChecks.SerialOf(one)]
                .Any(issuer => CertificateChecks.IsAmong(one, sent) || (issuer == one.Issuer && issuer != one.Subject)));
        return revoked is null ? null : $"transport: certificate serial {revoked.SerialNumber.ToLowerInvariant()} revoked";
    }

    private static bool IsValidFor(CertificatePath path, string host) =>
        CertificateNames.IsValidFor(path.Certificates, host, allowsCommonName: false);
}
