using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace Netcd.Ctl.Tools.Certificates;

/// <summary>The files that a command is about to write to one folder. Nothing is written before all of them exist in memory.</summary>
internal sealed class CertFolder(string path)
{
    public const string BrowserFile = "client.p12";
    public const string BrowserPasswordFile = "client.p12.password";

    private readonly List<(string Name, byte[] Content)> _files = [];

    public string Path => path;

    public IReadOnlyList<(string Name, byte[] Content)> Files => _files;

    /// <summary>When the first of its new certificates expires.</summary>
    public DateTimeOffset End { get; private set; } = DateTimeOffset.MaxValue;

    public void Add(string name, string text) => _files.Add((name, Encoding.UTF8.GetBytes(text)));

    public void AddKey(CertKind kind, ECDsa key) => Add(kind.KeyFile, $"{key.ExportPkcs8PrivateKeyPem()}\n");

    public void AddCertificate(CertKind kind, X509Certificate2 certificate)
    {
        Add(kind.File, PemFiles.Format([certificate]));
        DateTimeOffset end = certificate.NotAfter.ToUniversalTime();
        End = end < End ? end : End;
    }

    /// <summary>Adds a certificate and its key as browsers import them. Older keychains of macOS read no newer cipher.</summary>
    public void AddForBrowser(X509Certificate2 pair, string password) =>
        _files.Add((BrowserFile, pair.ExportPkcs12(Pkcs12ExportPbeParameters.Pkcs12TripleDesSha1, password)));
}
