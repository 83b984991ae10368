using System.Formats.Asn1;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.SharedSource.X509;

/// <summary>Decides whether a trusted CA has signed the other side's certificate, for the server and all clients. Thread-safe.</summary>
/// <remarks>The system's library may suggest one path, but <see cref="PathSearch"/> has the rules for that one and all others.</remarks>
/// <param name="authorities">Null for the system's.</param>
/// <param name="use">The extended key usage that the other side needs.</param>
/// <param name="ed25519">Null leaves such signatures to the system's one path.</param>
internal sealed class TrustedCas(X509Certificate2Collection? authorities, string use, Ed25519Verifier? ed25519)
{
    private static readonly Lazy<X509Certificate2Collection> SystemRoots = new(ReadSystemRoots);

    /// <summary>The CAs that the file of the authorities marks as distrusted, by use; null for none.</summary>
    public ILookup<string, X509Certificate2>? Distrusted { get; init; } = MarkedCas.FindDistrusted(authorities);

    /// <summary>The policy by which <see cref="SslStream"/> builds its path. It dials no address from a certificate.</summary>
    public X509ChainPolicy Policy
    {
        get
        {
            var policy = new X509ChainPolicy
            {
                DisableCertificateDownloads = true,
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
    /// <remarks>Where another library performs the handshake, the callback's sender is the host.</remarks>
    public SslClientAuthenticationOptions CreateClientOptions(SslStreamCertificateContext? own) => new()
    {
        ClientCertificateContext = own,
        CertificateChainPolicy = Policy,
        RemoteCertificateValidationCallback = (sender, certificate, chain, errors) =>
            FindServerProblem(sender as string ?? ((SslStream)sender).TargetHostName, certificate, chain) is { } problem
                ? throw new AuthenticationException($"{problem} [{errors}: {StatusOf(chain?.ChainStatus ?? [])}]")
                : true,
    };

    /// <summary>Takes the arguments of a <see cref="RemoteCertificateValidationCallback"/>. Returns null for a valid server.</summary>
    public string? FindServerProblem(string host, X509Certificate? certificate, X509Chain? chain)
    {
        if (certificate is not X509Certificate2 leaf)
        {
            return "tls: server didn't provide a certificate";
        }

        var path = FindPath(leaf, chain?.ChainPolicy.ExtraStore ?? [], chain, DateTimeOffset.UtcNow);
        return path.Problem is not null || CertificateNames.IsValidFor(path.Certificates, host, allowsCommonName: true)
            ? path.Problem
            : $"x509: certificate is not valid for {host}";
    }

    /// <param name="leaf">The other side's certificate.</param>
    /// <param name="sent">What it has sent besides.</param>
    /// <param name="chain">What <see cref="SslStream"/> has built by <see cref="Policy"/>; null without one.</param>
    /// <param name="now">The time.</param>
    public CertificatePath FindPath(X509Certificate2 leaf, X509Certificate2Collection sent, X509Chain? chain, DateTimeOffset now)
    {
        try
        {
            _ = (GeneralName.ListOf(leaf), CertificateNames.CommonNameOf(leaf)); // So that no later check of a name throws.
            if (chain is not null && Judge(chain, now) is { } suggested)
            {
                return suggested;
            }

            // The search is far cheaper than the system's chain, so that is built only if the search fails.
            var found = CreateSearch(authorities ?? SystemRoots.Value, sent, now).Run(leaf);
            if (found.Problem is null || chain is not null)
            {
                return found;
            }

            using var built = new X509Chain { ChainPolicy = Policy };
            built.ChainPolicy.ExtraStore.AddRange(sent);
            built.Build(leaf);
            return Judge(built, now) ?? found;
        }
        catch (Exception malformed) when (malformed is CryptographicException or AsnContentException)
        {
            return CertificatePath.Refused("x509: malformed certificate");
        }
    }

    /// <summary>Extends a path through the trusted CAs above it, as the system's has them. Their names and serial numbers count.</summary>
    public CertificatePath AddTrustedIssuers(CertificatePath path) =>
        authorities?.FirstOrDefault(issuer => CertificateChecks.NamesIssuer(path.Certificates[^1], issuer)
            && !CertificateChecks.NamesIssuer(path.Certificates[^1], path.Certificates[^1])
            && !CertificateChecks.IsAmong(issuer, path.Certificates) && CertificateSignature.IsBy(path.Certificates[^1], issuer, ed25519))
            is { } next
            ? AddTrustedIssuers(path with { Certificates = [.. path.Certificates, next] })
            : path;

    private PathSearch CreateSearch(X509Certificate2Collection trusted, X509Certificate2Collection sent, DateTimeOffset now) =>
        new(trusted, sent, use, now, ed25519) { Distrusted = (authorities is null ? TrustMarks.OfSystem : Distrusted)?[use] ?? [] };

    /// <summary>Cuts the system's path after the trusted CA, which need not be a root. Null leaves the verdict to the search.</summary>
    private CertificatePath? Judge(X509Chain chain, DateTimeOffset now)
    {
        X509Certificate2[] path = [.. chain.ChainElements.Select(static element => element.Certificate)];
        var status = StatusOf(chain.ChainStatus);
        if (authorities is not null)
        {
            path = path[..(Array.FindLastIndex(path, one => CertificateChecks.IsAmong(one, authorities)) + 1)];
            status = StatusOf(chain.ChainElements.Take(path.Length).SelectMany(static element => element.ChainElementStatus))
                & ~(X509ChainStatusFlags.UntrustedRoot | X509ChainStatusFlags.PartialChain);
        }

        return status.HasFlag(X509ChainStatusFlags.ExplicitDistrust) ? CertificatePath.Refused(PathSearch.DistrustedAuthority)
            : status == X509ChainStatusFlags.NoError && CreateSearch(trusted: [], sent: [], now).Confirms(path) ? new(path, Problem: null)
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
