using System.Formats.Asn1;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.SharedSource.X509;

/// <summary>Decides whether a trusted CA has signed the other side's certificate, for the server and all clients. Thread-safe.</summary>
/// <remarks><see cref="SslStream"/> has tried one path. If that is not valid, <see cref="PathSearch"/> tries all.</remarks>
/// <param name="authorities">Null for the system's.</param>
/// <param name="use">The extended key usage that the other side needs.</param>
/// <param name="ed25519">Null leaves such signatures to the system's one path.</param>
internal sealed class TrustedCas(X509Certificate2Collection? authorities, string use, Ed25519Verifier? ed25519)
{
    private static readonly Lazy<X509Certificate2Collection> SystemRoots = new(ReadSystemRoots);

    /// <summary>The policy by which <see cref="SslStream"/> builds its path.</summary>
    public X509ChainPolicy Policy
    {
        get
        {
            var policy = new X509ChainPolicy
            {
                RevocationMode = X509RevocationMode.NoCheck,
                TrustMode = authorities is null ? X509ChainTrustMode.System : X509ChainTrustMode.CustomRootTrust,
            };
            policy.CustomTrustStore.AddRange(authorities ?? []);
            policy.ApplicationPolicy.Add(new Oid(use));
            return policy;
        }
    }

    public static TrustedCas OfServers(X509Certificate2Collection? authorities) =>
        new(authorities, CertificateChecks.ServerUse, ed25519: null);

    /// <summary>Creates a client's options. A refusal throws an <see cref="AuthenticationException"/> in Go's and .NET's words.</summary>
    public SslClientAuthenticationOptions CreateClientOptions(SslStreamCertificateContext? own) => new()
    {
        ClientCertificateContext = own,
        CertificateChainPolicy = authorities is null ? null : Policy,
        RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
            FindServerProblem(((SslStream)sender).TargetHostName, certificate, chain, errors) is { } problem
                ? throw new AuthenticationException($"{problem} [{errors}: {StatusOf(chain?.ChainStatus ?? [])}]")
                : true,
    };

    /// <summary>Takes the arguments of a <see cref="RemoteCertificateValidationCallback"/>. Returns null for a valid server.</summary>
    public string? FindServerProblem(string host, X509Certificate? certificate, X509Chain? chain, SslPolicyErrors errors)
    {
        if (certificate is not X509Certificate2 leaf)
        {
            return "tls: server didn't provide a certificate";
        }

        var path = FindPath(leaf, chain, DateTimeOffset.UtcNow);
        var matchesBySystem = path.IsOfSystem && !errors.HasFlag(SslPolicyErrors.RemoteCertificateNameMismatch);
        return path.Problem
            ?? (matchesBySystem || CertificateChecks.MatchesHost(leaf, host) ? null : $"x509: certificate is not valid for {host}");
    }

    /// <param name="leaf">The other side's certificate.</param>
    /// <param name="chain">What <see cref="SslStream"/> built by <see cref="Policy"/>.</param>
    /// <param name="now">The time.</param>
    public CertificatePath FindPath(X509Certificate2 leaf, X509Chain? chain, DateTimeOffset now) =>
        Search(leaf, chain?.ChainPolicy.ExtraStore ?? [], now, chain);

    /// <summary>Extends a path through the trusted CAs above it, as the system's has them. Their names and serial numbers count.</summary>
    public CertificatePath AddTrustedIssuers(CertificatePath path) =>
        authorities?.FirstOrDefault(issuer => CertificateChecks.NamesIssuer(path.Certificates[^1], issuer)
            && !CertificateChecks.NamesIssuer(path.Certificates[^1], path.Certificates[^1])
            && !CertificateChecks.IsAmong(issuer, path.Certificates) && CertificateSignature.IsBy(path.Certificates[^1], issuer, ed25519))
            is { } next
            ? AddTrustedIssuers(path with { Certificates = [.. path.Certificates, next] })
            : path;

    /// <summary>Tries all paths through what the other side has sent, unless the system's chain is valid or that was done.</summary>
    public CertificatePath Search(
        X509Certificate2 leaf, X509Certificate2Collection sent, DateTimeOffset now, X509Chain? chain = null,
        CertificatePath? otherwise = null)
    {
        try
        {
            _ = GeneralName.ListOf(leaf); // So that no later check of a name throws.
            return (chain is null ? null : TakeIfValid(chain, now)) ?? otherwise
                ?? new PathSearch(authorities ?? SystemRoots.Value, sent, use, now, ed25519).Run(leaf);
        }
        catch (Exception malformed) when (malformed is CryptographicException or AsnContentException)
        {
            return CertificatePath.Refused("x509: malformed certificate");
        }
    }

    /// <summary>Cuts the system's path after the trusted CA, which need not be a root.</summary>
    private CertificatePath? TakeIfValid(X509Chain chain, DateTimeOffset now)
    {
        X509Certificate2[] path = [.. chain.ChainElements.Select(static element => element.Certificate)];
        var status = StatusOf(chain.ChainStatus);
        if (authorities is not null)
        {
            path = path[..(Array.FindLastIndex(path, one => CertificateChecks.IsAmong(one, authorities)) + 1)];
            status = StatusOf(chain.ChainElements.Take(path.Length).SelectMany(static element => element.ChainElementStatus))
                & ~(X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain);
        }

        return path.Length > 0 && status == X509ChainStatusFlags.NoError && !path.SkipLast(1).Any(CertificateSignature.IsWeak)
            && path.All(one => CertificateChecks.FindValidityProblem(one, now) is null) && PolicyCheck.Passes(path)
            ? new CertificatePath(path, Problem: null) { IsOfSystem = true }
            : null;
    }

    private static X509ChainStatusFlags StatusOf(IEnumerable<X509ChainStatus> all) =>
        all.Aggregate(X509ChainStatusFlags.NoError, static (sum, one) => sum | one.Status);

    /// <summary>On other systems Go, too, leaves the verdict to the system.</summary>
    private static X509Certificate2Collection ReadSystemRoots()
    {
        if (!OperatingSystem.IsLinux())
        {
            return [];
        }

        using var roots = new X509Store(StoreName.Root, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        using var intermediates = new X509Store(StoreName.CertificateAuthority, StoreLocation.LocalMachine, OpenFlags.ReadOnly);
        return [.. roots.Certificates, .. intermediates.Certificates]; // .NET sorts the trusted files into these two.
    }
}
