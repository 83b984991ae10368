using System.Security.Cryptography.X509Certificates;

namespace Netcd.FaultTest.Clients;

/// <summary>Where a client connects, and its files for mutual TLS. It also logs in with a password.</summary>
internal sealed record Target(IReadOnlyList<int> Ports, string CaFile, string CertFile, string KeyFile)
{
    /// <summary>Also the password.</summary>
    public const string User = "app";

    public IEnumerable<string> Urls => Ports.Select(static port => $"https://127.0.0.1:{port}");

    public static Target Of(IReadOnlyList<int> ports, ClusterCertificates certificates)
    {
        var (certFile, keyFile) = certificates.FilesOf(User);
        return new Target(ports, certificates.ClientAuthorityFile, certFile, keyFile);
    }

    public X509Certificate2 LoadAuthority() => X509CertificateLoader.LoadCertificateFromFile(CaFile);

    public X509Certificate2 LoadCertificate() => X509Certificate2.CreateFromPemFile(CertFile, KeyFile);
}
