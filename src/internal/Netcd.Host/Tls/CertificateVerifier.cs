using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Http.Tls;

namespace Netcd.Host.Tls;

/// <summary>Verifies the remote certificate in one handshake, with Go's rules and error texts.</summary>
/// <param name="rules">The requirements besides a CA's signature.</param>
/// <param name="material">The CAs and the revoked serial numbers.</param>
/// <param name="time">The clock for the validity period.</param>
/// <param name="hosts">The server's certificate must match one of these names; null to verify a client.</param>
public sealed class CertificateVerifier(TlsPolicy rules, TlsMaterial material, TimeProvider time, string[]? hosts)
{
    public const string ServerUse = "1.3.6.1.5.5.7.3.1";
    public const string ClientUse = "1.3.6.1.5.5.7.3.2";

    private const X509ChainStatusFlags Unknown = X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain;

    /// <summary>Why the certificate was rejected; null if it was not.</summary>
    public string? Refusal { get; private set; }

    /// <summary>The result for a client's certificate.</summary>
    public ClientCertificateResult OnClient { get; private set; } = new(Error: null);

    /// <summary>The policy for building the chain.</summary>
    public X509ChainPolicy Policy
    {
        get
        {
            var policy = new X509ChainPolicy
            {
                RevocationMode = X509RevocationMode.NoCheck,
                DisableCertificateDownloads = true,
                TrustMode = material.TrustsSystem ? X509ChainTrustMode.System : X509ChainTrustMode.CustomRootTrust,
            };
            policy.CustomTrustStore.AddRange(material.Authorities);
            policy.ApplicationPolicy.Add(new Oid(hosts is null ? ClientUse : ServerUse));
            return policy;
        }
    }

    /// <summary>A <see cref="RemoteCertificateValidationCallback"/>.</summary>
    public bool Verify(object sender, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        Refusal = certificate is X509Certificate2 presented ? FindProblem(presented, chain) : "tls: client didn't provide a certificate";
        if (Refusal is not null && hosts is null && certificate is not null)
        {
            Refusal = $"tls: failed to verify client certificate: {Refusal}";
        }

        OnClient = new ClientCertificateResult(Refusal)
        {
            CommonNames = Refusal is null && chain is not null
                ? [.. ChainUpToCa(chain).Take(rules.ReportsIssuerNames ? int.MaxValue : 1)
                    .Select(element => TlsPeer.CommonNameOf(element.Certificate) ?? "")]
                : [],
            Subject = certificate?.Subject ?? "",
            Issuer = certificate?.Issuer ?? "",
        };
        return Refusal is null;
    }

    private string? FindProblem(X509Certificate2 certificate, X509Chain? chain)
    {
        if (rules.SkipsVerification)
        {
            return null;
        }

        return FindChainProblem(certificate, chain)
            ?? FindNameProblem(certificate)
            ?? (hosts is null ? FindRevoked(chain) : null);
    }

    private string? FindChainProblem(X509Certificate2 certificate, X509Chain? chain)
    {
        if (CertificateChecks.FindValidityProblem(certificate, time.GetUtcNow()) is { } problem)
        {
            return problem;
        }

        if (chain is null)
        {
            return "x509: certificate signed by unknown authority";
        }

        var elements = ChainUpToCa(chain);
        var status = X509ChainStatusFlags.NoError;
        foreach (var one in elements.SelectMany(element => element.ChainElementStatus))
        {
            status |= one.Status;
        }

        if (IsTrustedCa(elements[^1]))
        {
            status &= ~Unknown; // A trusted CA need not be a root.
        }

        if (elements.SkipLast(1).Any(element => CertificateChecks.HasWeakSignature(element.Certificate)))
        {
            return "x509: cannot verify signature: insecure algorithm";
        }

        return status == X509ChainStatusFlags.NoError ? null : $"x509: {Describe(status, elements)}";
    }

    /// <summary>Returns Go's text, checking in Go's order; or .NET's name for what Go does not check.</summary>
    private static string Describe(X509ChainStatusFlags status, X509ChainElement[] elements)
    {
        const string UnknownAuthority = "certificate signed by unknown authority";
        const X509ChainStatusFlags WrongName = X509ChainStatusFlags.InvalidNameConstraints
            | X509ChainStatusFlags.HasNotSupportedNameConstraint | X509ChainStatusFlags.HasNotDefinedNameConstraint
            | X509ChainStatusFlags.HasNotPermittedNameConstraint | X509ChainStatusFlags.HasExcludedNameConstraint;
        return status switch
        {
            _ when (status & Unknown) != 0 => UnknownAuthority,
            _ when (status & X509ChainStatusFlags.NotTimeValid) != 0 =>
                "a certificate of its chain has expired or is not yet valid",
            _ when (status & X509ChainStatusFlags.NotSignatureValid) != 0 =>
                $"{UnknownAuthority} (its signature does not match)",
            _ when (status & X509ChainStatusFlags.InvalidBasicConstraints) != 0 =>
                elements.Skip(1).FirstOrDefault(element => !MayIssue(element.Certificate)) is { } issuer
                    ? $"{UnknownAuthority} (possibly because of \"x509: invalid signature: parent certificate cannot sign this "
                        + "kind of certificate\" while trying to verify candidate authority certificate "
                        + $"\"{TlsPeer.CommonNameOf(issuer.Certificate)}\")"
                    : "too many intermediates for path length constraint",
            _ when (status & WrongName) != 0 =>
                "a root or intermediate certificate is not authorized to sign for this name",
            _ when (status & X509ChainStatusFlags.HasNotSupportedCriticalExtension) != 0 => "unhandled critical extension",
            _ when (status & X509ChainStatusFlags.NotValidForUsage) != 0 =>
                "certificate specifies an incompatible key usage",
            _ => $"{status}",
        };
    }

    private static bool MayIssue(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509BasicConstraintsExtension>().FirstOrDefault() is { CertificateAuthority: true };

    /// <summary>
    /// Cuts the chain after the trusted CA, since a client may send more certificates. Returns all of it if there is no such CA.
    /// </summary>
    private X509ChainElement[] ChainUpToCa(X509Chain chain)
    {
        X509ChainElement[] elements = [.. chain.ChainElements];
        var last = Array.FindLastIndex(elements, IsTrustedCa);
        return last < 0 ? elements : elements[..(last + 1)];
    }

    private bool IsTrustedCa(X509ChainElement element) => material.Authorities.Any(
        authority => authority.RawDataMemory.Span.SequenceEqual(element.Certificate.RawDataMemory.Span));

    private string? FindNameProblem(X509Certificate2 certificate)
    {
        if (hosts is not null && !hosts.Any(host => IsValidFor(certificate, host)))
        {
            return $"x509: certificate is not valid for {string.Join(" or ", hosts)}";
        }

        var commonName = TlsPeer.CommonNameOf(certificate);
        if (rules.AllowedCommonNames.Count > 0 && (commonName is not { Length: > 0 } || !rules.AllowedCommonNames.Contains(commonName)))
        {
            return $"CommonName authentication failed: it is {commonName ?? "none"}, not {string.Join(" or ", rules.AllowedCommonNames)}";
        }

        return rules.AllowedHostnames.Count > 0 && !rules.AllowedHostnames.Any(host => IsValidFor(certificate, host))
            ? $"client certificate authentication failed: it is not valid for {string.Join(" or ", rules.AllowedHostnames)}"
            : null;
    }

    private string? FindRevoked(X509Chain? chain)
    {
        foreach (var element in chain is null ? [] : ChainUpToCa(chain))
        {
            if (material.Revoked?.Contains(CertificateChecks.SerialOf(element.Certificate)) == true)
            {
                return $"transport: certificate serial {element.Certificate.SerialNumber.ToLowerInvariant()} revoked";
            }
        }

        return null;
    }

    private bool IsValidFor(X509Certificate2 certificate, string host) =>
        Uri.CheckHostName(host) != UriHostNameType.Unknown
        && certificate.MatchesHostname(host, allowWildcards: true, rules.MatchesCommonNameAsHost);
}
