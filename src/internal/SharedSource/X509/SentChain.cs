using System.Collections.ObjectModel;
using System.Diagnostics;
using System.Net.Security;
using System.Runtime.CompilerServices;
using System.Security.Cryptography.X509Certificates;

namespace Netcd.SharedSource.X509;

/// <summary>Sends the intermediates of every path, as Go does. .NET picks one path, and the other side may trust only another.</summary>
internal static class SentChain
{
    /// <summary>OpenSSL fails every handshake rather than send a weaker key or a weak signature.</summary>
    public const int RsaBitsMin = 2048;

    /// <summary>Leaves out what OpenSSL would refuse to send, such as an old cross-certificate. Go builds no path through it.</summary>
    public static X509Certificate2Collection Sendable(X509Certificate2Collection? intermediates) =>
    [
        .. (intermediates ?? []).Where(static one =>
            !OperatingSystem.IsLinux() || !(CertificateSignature.IsWeak(one) || one.GetRSAPublicKey() is { KeySize: < 1024 })),
    ];

    /// <summary>Adds what .NET has left out to a context that is not in use yet, and returns it.</summary>
    public static SslStreamCertificateContext Complete(SslStreamCertificateContext context, X509Certificate2Collection? intermediates)
    {
        List<X509Certificate2> chain = [context.TargetCertificate, .. context.IntermediateCertificates];
        while (intermediates?.FirstOrDefault(issuer => IsMissing(issuer, chain)) is { } missing)
        {
            chain.Add(new X509Certificate2(missing));
        }

        if (chain.Count > context.IntermediateCertificates.Count + 1)
        {
            try
            {
                IntermediatesOf(context) = new([.. chain.Skip(1)]);
            }
            catch (MissingFieldException)
            {
                // A test fails if our own runtime gets here. The client packages have no logger at this point.
                Trace.TraceWarning($"netcd: on .NET {Environment.Version}, only one path of a cross-signed certificate is sent.");
            }
        }

        return context;
    }

    private static bool IsMissing(X509Certificate2 issuer, List<X509Certificate2> chain)
    {
        if (CertificateChecks.IsAmong(issuer, chain) || !chain.Exists(one => CertificateChecks.NamesIssuer(one, issuer)))
        {
            return false;
        }

        using var rsa = issuer.GetRSAPublicKey();
        var isRoot = CertificateChecks.NamesIssuer(issuer, issuer) && CertificateSignature.IsBy(issuer, issuer, ed25519: null);
        return !isRoot && !CertificateSignature.IsWeak(issuer) && rsa is not { KeySize: < RsaBitsMin };
    }

    [UnsafeAccessor(UnsafeAccessorKind.Field, Name = "<IntermediateCertificates>k__BackingField")]
    private static extern ref ReadOnlyCollection<X509Certificate2> IntermediatesOf(SslStreamCertificateContext context);
}
